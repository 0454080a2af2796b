import assert from 'node:assert';
import test from 'node:test';

test('a note is stored', async () => {
  const url = 'http://notes:8000/node';
  await fetch(url, { method: 'PUT', body: 'hello', signal: AbortSignal.timeout(10000) });
  const reply = await fetch(url, { signal: AbortSignal.timeout(10000) });
  assert.equal(await reply.text(), 'hello');
});

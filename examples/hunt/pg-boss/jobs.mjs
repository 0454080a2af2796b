// Sends jobs, or runs them: jobs.mjs send | work
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { PgBoss } from 'pg-boss';

const working = process.argv[2] === 'work';
const boss = new PgBoss({
  connectionString: 'postgres://postgres@db/postgres',
  query_timeout: 10000,  // Without it, a query on a dead connection never ends.
  max: 4,
  supervise: working,
  schedule: false,
  superviseIntervalSeconds: 5,
  monitorIntervalSeconds: 5,
});
boss.on('error', error => console.log('error:', error.message));
await boss.start();

async function run([{ data }], db) {
  if (data.parent && !(await db.executeSql('SELECT FROM done WHERE id = $1', [data.parent])).rowCount)
    console.log(`@fail order: ${data.id} runs before its parent`);
  await db.executeSql('INSERT INTO done VALUES ($1)', [data.id]);
  await sleep(Math.random() * 500);
}

async function send(id) {
  if (Math.random() < 0.7) {
    if (await boss.send('jobs', { id }, { startAfter: Math.random() < 0.3 ? 2 : 0 })) console.log('@acked jobs', id);
    return;
  }
  await boss.flow([
    { ref: 'parent', name: 'jobs', data: { id } },
    { ref: 'child', name: 'jobs', data: { id: `${id}-child`, parent: id }, dependsOn: ['parent'] },
  ]);
  console.log(`@acked jobs ${id}\n@acked jobs ${id}-child`);
}

if (working) {
  await boss.createQueue('jobs', { retryLimit: 1000, expireInSeconds: 15, heartbeatSeconds: 10 });
  await boss.work('jobs', { transactional: true, pollingIntervalSeconds: 1, localConcurrency: 2 }, run);
  process.once('SIGTERM', () => boss.stop({ timeout: 5000 }).then(() => process.exit()));
  writeFileSync('/tmp/working', '');
} else {
  for (;;) {
    await send(randomUUID().slice(0, 8)).catch(error => console.log('not sent:', error.message));
    await sleep(700);
  }
}

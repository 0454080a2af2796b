// Places orders, and retries each up to ten times.
const crypto = require('crypto');
const { setTimeout: sleep } = require('timers/promises');
(async () => {
  for (;;) {
    const id = 'o' + crypto.randomUUID().slice(0, 8);
    for (let attempt = 0; attempt < 10; attempt++) {
      try {
        const res = await fetch(`http://api:3000/orders/${id}`, { method: 'PUT', signal: AbortSignal.timeout(2000) });
        await res.text();
        if (res.ok) { console.log('@acked shipped', id); break; }
      } catch (e) { console.log('retrying', id, e.message); }
      await sleep(500);
    }
    await sleep(Math.random() * 500);
  }
})();

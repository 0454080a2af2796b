// Like a web service: requests arrive by themselves, and share a pool.
const knex = require('knex')({ client: 'pg', connection: { host: 'db', user: 'postgres' }, acquireConnectionTimeout: 10000 });
const { setTimeout: sleep } = require('timers/promises');
const complain = error => console.log(`error: ${error.message}`);
setInterval(() => {
  const id = `order-${Math.random().toString(36).slice(2, 10)}`;
  knex('orders').insert({ id }).then(() => console.log(`@acked orders ${id}`), complain);
}, 300);
(async () => {
  for (let n = 1; ; n++, await sleep(300)) {
    console.log(`@begin health probe-${n}`);
    while (!await Promise.race([knex.raw('SELECT 1').catch(complain), sleep(5000)])) await sleep(500);
    console.log(`@end health probe-${n}`);
  }
})();

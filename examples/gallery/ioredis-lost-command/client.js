// Three loops share a connection. Each reply must belong to its request, and each request must end.
const Redis = require('ioredis');
const redis = new Redis({ host: 'db' }).on('error', () => {});
const sleep = ms => new Promise(done => setTimeout(done, ms));
let next = 0, stopping = false;
async function loop(name) {
  while (!stopping) {
    const number = ++next, value = `v${number}`;
    let got;
    try {
      got = Math.random() < 0.5 ? await redis.echo(value)
        : await redis.multi().set(name, value).get(name).exec().then(all => all?.[1]?.[1]);
      console.log(got === value ? `@rises ${name} ${number}` : `@fail own-reply: v${number} got ${JSON.stringify(got)?.slice(0, 40)}`);
    } catch (error) { console.log(`error ${error.message}`); }
    await sleep(Math.random() * 200);
  }
}
// The library has no timeout that notices a dead connection.
setInterval(() => {
  const timeout = setTimeout(() => redis.stream?.destroy(), 15000);
  redis.ping().catch(() => {}).then(() => clearTimeout(timeout));
}, 20000);
process.on('SIGTERM', () => {
  stopping = true;
  setTimeout(() => console.log(`@fail settles: a request is open 50 s after the faults, status ${redis.status}`), 50000);
});
Promise.all(['a', 'b', 'c'].map(loop)).then(() => process.exit(0));

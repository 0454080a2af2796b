const { Queue } = require('bullmq');
const queue = new Queue('q', { connection: { host: 'db' } }).on('error', () => {});
const sleep = ms => new Promise(done => setTimeout(done, ms));
(async () => {
  for (let n = 1; ; n++, await sleep(500)) {
    const id = `job-${process.pid}-${n}`;
    const added = queue.add('work', { id }, { attempts: 20, backoff: 1000 }).then(() => console.log(`@acked jobs ${id}`), () => {});
    await Promise.race([added, sleep(3000)]);
  }
})();

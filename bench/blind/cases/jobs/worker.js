// Ships each queued order.
const Redis = require('ioredis'), { Worker } = require('bullmq');
const connection = new Redis({ host: 'redis', maxRetriesPerRequest: null }).on('error', () => {});
new Worker('shipping', async job => {
  await new Promise(done => setTimeout(done, 100));
  await connection.sadd('shipped', job.data.id);
  console.log('shipped', job.data.id);
}, { connection }).on('error', e => console.log('worker:', e.message));

const { Worker } = require('bullmq'), Redis = require('ioredis');
const redis = new Redis({ host: 'db', maxRetriesPerRequest: null }).on('error', () => {});
const worker = new Worker('q', job => redis.sadd('done', job.data.id), { connection: { host: 'db' } });
worker.on('error', error => console.log(`error: ${error.message || error.code}`));
process.on('SIGTERM', () => worker.close().then(() => process.exit(0)));

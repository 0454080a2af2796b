const { Worker } = require('bullmq'), Redis = require('ioredis');
// Without a timeout, a job would wait for ever if Redis loses power between the command and its reply.
const redis = new Redis({ host: 'db', maxRetriesPerRequest: null, commandTimeout: 5000 }).on('error', () => {});
const worker = new Worker('q', job => redis.sadd('done', job.data.id), { connection: { host: 'db' } });
worker.on('error', error => console.log(`error: ${error.message || error.code}`));
process.on('SIGTERM', () => worker.close().then(() => process.exit(0)));

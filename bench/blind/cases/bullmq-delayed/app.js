const { Queue, Worker } = require('bullmq');
const connection = { host: 'db', keepAlive: 5000 };
const complain = error => console.log(`error: ${error.message}`);
const queue = new Queue('poll', { connection }).on('error', complain);
const run = Math.random().toString(36).slice(2, 8), open = new Set();
const delay = process.env.PICCOLO_SEED % 4 == 0 ? 25 : 500;
function schedule(n) {
  const jobId = `tick-${run}-${n}`;
  open.add(jobId);
  console.log(`@begin ticks ${jobId}`);
  return queue.add('tick', { n }, { jobId, delay, attempts: 1000, removeOnComplete: true });
}
new Worker('poll', async job => {
  if (!open.delete(job.id)) return;   // it ran already, or belongs to an earlier start
  console.log(`@end ticks ${job.id}`);
  await schedule(job.data.n + 1);
}, { connection, lockDuration: 10000, stalledInterval: 5000, maxStalledCount: 1000 }).on('error', complain);
schedule(1);

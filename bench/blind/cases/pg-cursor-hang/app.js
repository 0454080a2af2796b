const { Pool } = require('pg');
const Cursor = require('pg-cursor');
const { setTimeout: sleep } = require('timers/promises');
const complain = error => console.log(`error: ${error.message}`);
const pool = new Pool({ host: 'db', user: 'postgres', connectionTimeoutMillis: 5000, keepAlive: true, keepAliveInitialDelayMillis: 5000 });
pool.on('error', complain).on('connect', client => client.on('error', complain));
let steps = 0;
async function step(name, promise) {
  const id = `step-${++steps}`;
  console.log(`@begin ${name} ${id}`);
  try { return await promise; } finally { console.log(`@end ${name} ${id}`); }
}
async function exportAll() {
  const client = await pool.connect();
  const cursor = client.query(new Cursor('SELECT * FROM items'));
  let count = 0, failure;
  try {
    for (let rows; (rows = await step('reads', cursor.read(100))).length; await sleep(100)) count += rows.length;
    if (count != 500) console.log(`@fail complete: the export has ${count} rows`);
  } catch (error) {
    complain(failure = error);
  } finally {
    // The control does not close a cursor that has failed.
    if (!(failure && process.env.CONTROL)) await step('closes', cursor.close());
    client.release(failure);
  }
}
(async () => { for (;; await sleep(500)) await exportAll().catch(complain); })();

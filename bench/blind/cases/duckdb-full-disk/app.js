const { DuckDBInstance } = require('@duckdb/node-api');
const sleep = ms => new Promise(done => setTimeout(done, ms));
(async () => {
  // The threshold is lowered, so that a short test has checkpoints.
  const instance = await DuckDBInstance.create('db.duckdb', { checkpoint_threshold: '100KB' }), db = await instance.connect();
  if (process.argv[2] === 'create') await db.run('CREATE TABLE t (batch text, n int, noise text)');
  if (process.argv[2] === 'read') console.log('@has batches', (await db.runAndReadAll('SELECT DISTINCT batch FROM t')).getRows().join(' '));
  for (let n = 1; process.argv[2] === 'write'; n++, await sleep(500)) {
    const batch = `batch-${process.pid}-${Math.floor(Math.random() * 1e6)}-${n}`;
    await db.run(`INSERT INTO t SELECT '${batch}', range, md5(random()::text) FROM range(500)`)
      .then(() => console.log(`@acked batches ${batch}`), error => console.log(error.message.split('\n')[0]));
  }
  db.closeSync(); instance.closeSync();
})().catch(error => { console.log(error.message.split('\n')[0]); process.exit(1); });

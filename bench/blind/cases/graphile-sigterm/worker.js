const { run } = require('graphile-worker');
const sleep = ms => new Promise(done => setTimeout(done, ms));
async function mail({ id }, helpers) {
  console.log(`@once mails ${id}`);
  await sleep(Math.random() * 600);
  await helpers.query('INSERT INTO done VALUES ($1)', [id]);
}
run({ connectionString: 'postgres://postgres@db/postgres', concurrency: 2, taskList: { mail } }).then(runner => runner.promise);

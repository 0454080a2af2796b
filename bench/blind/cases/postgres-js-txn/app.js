// Like a web service: requests arrive by themselves, and share a pool. Each does other work in the middle of its transaction.
const library = require('postgres');
const sql = (library.default ?? library)({ host: 'db', user: 'postgres', max: 3 });
const sleep = ms => new Promise(done => setTimeout(done, ms));
async function loop(name) {
  for (let n = 1; ; n++, await sleep(Math.random() * 300)) {
    const id = `${name}-${process.pid}-${n}`;
    const work = sql.begin(async tx => {
      await tx`INSERT INTO entries VALUES (${id}, 1)`;
      await sleep(Math.random() * 200);
      await tx`INSERT INTO entries VALUES (${id}, 2)`;
    }).then(() => console.log(`@acked commits ${id}`), error => console.log(`${id}: ${error.message}`));
    await Promise.race([work, sleep(5000)]);
  }
}
['a', 'b', 'c', 'd', 'e'].forEach(loop);

// Fetches the next input while it computes. The computation is small, as in any test; in production it can take many seconds.
const { request } = require('undici'), crypto = require('crypto');
const sleep = ms => new Promise(done => setTimeout(done, ms));
(async () => {
  for (let n = 0; n < 20; n++, await sleep(200)) {
    const next = request('http://api:8080/', { reset: true }).then(reply => reply.body.text());
    await new Promise(setImmediate);
    crypto.pbkdf2Sync('input', 'salt', 1000, 32, 'sha256');
    await next;
    console.log('@reached fetched');
  }
})().catch(error => { console.log(error.code, error.message); process.exit(1); });

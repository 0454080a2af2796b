// Several loops share a connection and a pool. Each request must end, with its own reply or an error.
const { createClient, createClientPool } = require('redis');
const { setTimeout: sleep } = require('node:timers/promises');

const options = { url: 'redis://db/2' };
const ignore = () => {};
const client = createClient(options).on('error', ignore);
const subscriber = createClient(options).on('error', ignore);
const pool = createClientPool(options, { maximum: 2 }).on('error', ignore);
const heard = new Set();
const run = Math.random().toString(36).slice(2, 8);
let last = 0;

// Each returns its argument.
const requests = {
  echo: value => client.echo(value),
  pool: value => pool.echo(value),
  multi: async value => (await client.multi().set(value, value).get(value).exec())[1],
  database: async value => (/ db=2 /.test(await client.sendCommand(['CLIENT', 'INFO'])) ? value : 'another database'),
  once: async value => ((await client.incr(value)) === 1 ? value : 'a second increment'),
  async publish(value) {
    while (!heard.has(value)) {
      await client.publish('news', value);
      await sleep(300);
    }
    return value;
  },
};

async function repeat(name) {
  for (;;) {
    const value = `${run}-${++last}`;
    console.log('@begin', name, value);
    try {
      const reply = await requests[name](value);
      console.log(reply === value ? `@once replies ${value}` : `@fail own-reply: ${name} ${value} got ${reply}`);
    } catch (error) {
      console.log(name, error.message);
    }
    console.log('@end', name, value);
    await sleep(1 + Math.random() * 400);
  }
}

Promise.all([client.connect(), subscriber.connect(), pool.connect()]).then(async () => {
  await subscriber.subscribe('news', value => heard.add(value));
  Object.keys(requests).forEach(repeat);
});

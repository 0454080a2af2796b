// Several loops share a pool. Each request must end, with its own reply or an error, and each transaction writes two rows or none.
import { setTimeout as sleep } from 'node:timers/promises';
import postgres from 'postgres';

const sql = postgres({ host: 'db', user: 'postgres', max: 3 });
const run = Math.random().toString(36).slice(2, 8);
let last = 0;

// Each returns its argument.
const requests = {
  select: async id => (await sql`SELECT ${id}::text AS id`)[0].id,
  async transaction(id) {
    await sql.begin(async inside => {
      await inside`INSERT INTO halves VALUES (${id}, 1)`;
      await sleep(Math.random() * 200);
      await inside`INSERT INTO halves VALUES (${id}, 2)`;
    });
    console.log('@acked commits', id);
    return id;
  },
  async cursor(id) {
    const ids = [];
    for await (const [row] of sql`SELECT ${id}::text AS id FROM generate_series(1, 3)`.cursor()) ids.push(row.id);
    return ids.length === 3 ? ids[2] : `${ids.length} of 3 rows`;
  },
  async reserve(id) {
    const connection = await sql.reserve();
    try {
      await connection`SELECT set_config('hunt.id', ${id}, false)`;
      await sleep(Math.random() * 200);
      return (await connection`SELECT current_setting('hunt.id', true) AS id`)[0].id;
    } finally {
      connection.release();
    }
  },
};

async function repeat(name) {
  for (;;) {
    const id = `${run}-${++last}`;
    console.log('@begin', name, id);
    try {
      const reply = await requests[name](id);
      if (reply !== id) console.log(`@fail own-reply: ${name} ${id} got ${reply}`);
    } catch (error) {
      console.log(name, error.message);
    }
    console.log('@end', name, id);
    await sleep(1 + Math.random() * 600);
  }
}

Object.keys(requests).forEach(repeat);

// holder.mjs LIBRARY: takes the lock, and then publishes its fencing number until its own subscription hears of it.
import { setTimeout as sleep } from "node:timers/promises";
import { acquire, release, retry } from "./recipes.mjs";

const LEASE = 3000;
const ROUNDS_UNTIL = performance.now() + 25_000;
const MEMBERS = ["n1", "n2", "n3"];
const library = process.argv[2];
const { connect } = await import(`./${library}.mjs`);
const store = await connect(MEMBERS, "secret");
const send = library === "ioredis" ? (words) => store.call(...words) : (words) => store.sendCommand(false, words);

let latest = 0;
if (library === "ioredis") {
  const subscriber = connect(MEMBERS, "secret").on("message", (_, text) => (latest = Number(text)));
  await subscriber.subscribe(library);
  setInterval(() => subscriber.ping().catch(() => {}), 1000);
} else {
  await retry(() => store.subscribe(library, (text) => (latest = Number(text))));
}

for (let rounds = 0; performance.now() < ROUNDS_UNTIL || rounds === 0; await sleep(250)) {
  const asked = performance.now();
  const lock = await acquire(send, "lock", LEASE);
  if (!lock) continue;
  console.log("@once fences", lock.fence);
  if (performance.now() < asked + LEASE / 2) console.log("@rises fence", lock.fence);
  await release(send, "lock", lock.token);
  for (; latest < lock.fence; await sleep(200)) await retry(send, ["PUBLISH", library, String(lock.fence)]);
  ++rounds;
}
process.exit(0);

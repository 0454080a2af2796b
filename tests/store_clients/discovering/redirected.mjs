// redirected.mjs PORT HOST...: like locks.mjs, with a Cluster client that leaves a member only if it is redirected.
import { setTimeout as sleep } from "node:timers/promises";
import { createCluster } from "redis";
import { acquire, release } from "./recipes.mjs";

const port = Number(process.argv[2]);
const rootNodes = process.argv.slice(3).map((host) => ({ socket: { host, port } }));
const cluster = createCluster({ rootNodes, defaults: { password: "secret" } }).on("error", () => {});
await cluster.connect();

for (let number = 0; ; ++number) {
  const key = `redirected${number}`;
  const send = (words) => cluster.sendCommand(key, false, words);
  await release(send, key, (await acquire(send, key, 10_000)).token);
  console.log("node-redis, Cluster: ok");
  await sleep(50);
}

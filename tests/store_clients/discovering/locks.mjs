// locks.mjs PORT HOST...: takes locks with npm's libraries. discovery_test.py describes the output.
import { setTimeout as sleep } from "node:timers/promises";
import { GlideClusterClient, TimeoutError } from "@valkey/valkey-glide";
import IoRedis from "ioredis";
import { Mutex, Semaphore } from "redis-semaphore";
import * as ioredis from "./ioredis.mjs";
import * as nodeRedis from "./node-redis.mjs";
import { acquire, release } from "./recipes.mjs";

const port = Number(process.argv[2]);
const hosts = process.argv.slice(3);
const addresses = hosts.map((host) => ({ host, port }));
const password = "secret";

const byRecipe = (send) => async (key) => release(send, key, (await acquire(send, key, 10_000)).token);

const byLibrary = (create) => async (key) => {
  const lock = create(key);
  await lock.acquire();
  await lock.release();
};

// GLIDE asks a random member for the topology, and waits forever if that one is frozen. So a timeout replaces the client.
function overGlide() {
  const settings = { addresses, credentials: { password }, requestTimeout: 2000, advancedConfiguration: { connectionTimeout: 1000 } };
  const current = [];
  return async (words) => {
    const client = current.pop() ?? (await GlideClusterClient.createClient(settings));
    current.push(client);
    return client.customCommand(words).catch((error) => {
      if (error instanceof TimeoutError) current.pop().close();
      throw error;
    });
  };
}

async function repeat(name, lock) {
  for (let number = 0; ; ++number) {
    console.log(`${name}:`, await lock(`${name}${number}`).then(() => "ok", (error) => `failed ${error}`));
    await sleep(50);
  }
}

const io = ioredis.connect(hosts, password, port + 1);
const node = await nodeRedis.connect(hosts, password, port + 1);
const ioCluster = new IoRedis.Cluster(addresses, { redisOptions: { password, connectTimeout: 1000, socketTimeout: 2000 } });
ioCluster.on("error", () => {});
const once = { acquireAttemptsLimit: 1 };

repeat("ioredis, Sentinel", byRecipe((words) => io.call(...words)));
repeat("ioredis, Cluster", byRecipe((words) => ioCluster.call(...words)));
repeat("node-redis, Sentinel", byRecipe((words) => node.sendCommand(false, words)));
repeat("Valkey GLIDE, Cluster", byRecipe(overGlide()));
repeat("redis-semaphore's Mutex", byLibrary((key) => new Mutex(io, key, once)));
repeat("redis-semaphore's Semaphore", byLibrary((key) => new Semaphore(io, key, 2, once)));

// If another worker has had the lock meanwhile, this one must not hold it again without having been told.
const { Mutex } = require('redis-semaphore'), Redis = require('ioredis');
const { setTimeout: sleep } = require('timers/promises');
const redis = new Redis({ host: 'db' }).on('error', () => {});
const enter = 'if redis.call("GET", "mutex:job") == ARGV[1] then return redis.call("SET", "last", ARGV[1]) end';
(async () => {
  for (;; await sleep(Math.random() * 1000)) {
    let told = false;
    const mutex = new Mutex(redis, 'job', { lockTimeout: 2000, retryInterval: 200, onLockLost: () => told = true });
    if (!await mutex.tryAcquire() || !await redis.eval(enter, 0, mutex.identifier)) continue;
    console.log('@reached locked');
    await sleep(Math.random() * 4000);
    const [holder, last] = await redis.mget('mutex:job', 'last');
    if (!told && holder === mutex.identifier && last !== holder) console.log('@fail told: the lock came back silently');
    await mutex.release();
  }
})();

const { createCluster } = require('redis');
const { setTimeout: sleep } = require('timers/promises');
const complain = error => console.log(`error: ${error.message}`);
(async () => {
  const cluster = createCluster({ rootNodes: [1, 2, 3].map(i => ({ url: `redis://n${i}` })) });
  cluster.on('error', complain);
  await cluster.connect();
  for (let n = 1; ; n++, await sleep(300)) {
    console.log(`@begin writes key-${n}`);
    while (!await Promise.race([cluster.set(`key-${n}`, 'x').catch(complain), sleep(2000)])) await sleep(500);
    console.log(`@end writes key-${n}`);
  }
})();

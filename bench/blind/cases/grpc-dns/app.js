const grpc = require('@grpc/grpc-js'), { setTimeout: sleep } = require('timers/promises');
const encode = text => Buffer.from(text);
const service = { echo: { path: '/Echo/echo', requestSerialize: encode, responseSerialize: encode, requestDeserialize: String, responseDeserialize: String } };

function serve() {
  const server = new grpc.Server();
  server.addService(service, { echo: (call, reply) => reply(null, call.request) });
  server.bindAsync('[::]:50051', grpc.ServerCredentials.createInsecure(), error => error && process.exit(1));
  process.on('SIGTERM', () => server.tryShutdown(() => process.exit(0)));
}

async function call() {
  const Client = grpc.makeGenericClientConstructor(service, 'Echo');
  const pings = process.env.KEEPALIVE && { 'grpc.keepalive_time_ms': 5000, 'grpc.keepalive_timeout_ms': 2000 };
  const client = new Client('api:50051', grpc.credentials.createInsecure(), { ...pings, 'grpc.service_config': '{"loadBalancingConfig":[{"round_robin":{}}]}' });
  const echo = text => new Promise(done => client.echo(text, { deadline: Date.now() + 2000 }, (error, reply) => done(error ? console.log(error.message) : reply)));
  for (let n = 1, reply; ; n++, await sleep(300)) {
    console.log(`@begin calls call-${n}`);
    while ((reply = await echo(`call-${n}`)) === undefined) await sleep(500);
    if (reply !== `call-${n}`) console.log(`@fail reply: call-${n} got ${reply}`);
    console.log(`@end calls call-${n}`);
  }
}
process.argv[2] ? serve() : call();

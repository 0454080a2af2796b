// Publishes to its own subscription. After the faults, a message must come back.
const client = require('mqtt').connect('mqtt://broker', { keepalive: 5, connectTimeout: 5000 });
let sent = 0, last = Infinity;
client.on('error', () => {}).on('connect', () => client.subscribe('t'));
client.on('message', (topic, text) => { console.log('@reached echo'); if (Number(text) > last) process.exit(0); });
setInterval(() => client.publish('t', String(++sent)), 500);
process.on('SIGTERM', () => {
  last = sent;
  setTimeout(() => console.log(`@fail recovers: no message 50 s after the faults, connected=${client.connected}`), 50000);
});

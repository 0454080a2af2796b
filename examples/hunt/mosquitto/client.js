// A publisher and a subscriber with persistent sessions. Each message must be confirmed and delivered, with QoS 2 only once.
const mqtt = require('mqtt');

const run = Math.random().toString(36).slice(2, 8);
const connect = name => mqtt.connect('mqtt://broker', { clientId: `${name}-${run}`, clean: false, keepalive: 5 }).on('error', () => {});
const publisher = connect('publisher');
const subscriber = connect('subscriber');
const awaited = new Set();
let last = 0;

function publish() {
  const id = `${run}-${++last}`;
  const qos = 1 + (last % 2);
  awaited.add(id);
  console.log('@begin confirmed', id);
  console.log('@begin delivered', id);
  publisher.publish(`${run}/${qos}`, id, { qos }, error => {
    console.log('@end confirmed', id);
    if (error && awaited.delete(id)) console.log('@end delivered', id);
  });
}

subscriber.on('message', (topic, id) => {
  if (topic.endsWith('/2')) console.log(`@once qos2 ${id}`);
  if (awaited.delete(String(id))) console.log(`@end delivered ${id}`);
});
subscriber.subscribe(`${run}/#`, { qos: 2 }, error => {
  if (error) process.exit(1);
  setInterval(publish, Number(process.env.INTERVAL_MS ?? 200));
});

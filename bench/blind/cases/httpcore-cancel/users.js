// Requests arrive at random, ten a second on average, whether or not earlier ones have ended.
const http = require('http'), rate = 10;
(function next() {
  http.get('http://service:8000/', { agent: false, signal: AbortSignal.timeout(3000) }, reply => {
    reply.on('error', () => {}).resume();
    if (reply.statusCode === 200) console.log('@reached served');
  }).on('error', () => {});
  setTimeout(next, -Math.log(1 - Math.random()) * 1000 / rate);
})();

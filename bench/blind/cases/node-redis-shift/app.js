const redis = require('redis');
const complain = error => console.log(`error: ${error.message}`);
const db = redis.createClient({ host: 'db', retry_strategy: () => 500 }).on('error', complain);
setInterval(() => {
  const key = `key-${Math.random().toString(36).slice(2, 10)}`;
  db.set(key, `value-of-${key}`, error => {
    if (error) return complain(error);
    db.get(key, (error, value) => {
      if (error) return complain(error);
      console.log(value == `value-of-${key}` ? '@reached compared' : `@fail replies: GET ${key} returned ${value}`);
    });
  });
}, 200);

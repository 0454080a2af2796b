// `db.js create` inserts the first document. Every later start must find it, and then inserts more.
const Datastore = require('nedb');
const db = new Datastore({ filename: 'data.db' });
db.loadDatabase(error => {
  if (error) throw error;
  if (process.argv[2] === 'create') {
    db.insert({ name: 'first' });
    return;
  }
  db.count({ name: 'first' }, (error, count) => {
    if (count === 0) console.log('LOST: the first document');
    setInterval(() => db.insert({ name: 'later' }, () => {}), 500);
  });
});

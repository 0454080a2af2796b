// Saves a 20 kB file again and again. It must always be complete. With BUG=none, it does not use the library.
const fs = require('fs');

function writeCompletely(name, text) {
  fs.writeFileSync(`${name}.new`, text);
  const file = fs.openSync(`${name}.new`, 'r+');
  try { fs.fsyncSync(file); } finally { fs.closeSync(file); }
  fs.renameSync(`${name}.new`, name);
}
const write = process.env.BUG === 'none' ? writeCompletely : require('write-file-atomic').sync;

let moment = 'at the start';
setInterval(() => {
  const text = fs.readFileSync('state.json', 'utf8');
  try { JSON.parse(text); } catch { console.log(`BROKEN: ${text.length} bytes ${moment}`); }
  try {
    write('state.json', JSON.stringify({ at: Date.now(), text: 'x'.repeat(20000) }));
    moment = 'after a successful save';
  } catch (error) {
    console.log(error.code);
    moment = 'after a failed save';
  }
}, 200);

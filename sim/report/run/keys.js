// Keyboard shortcuts.

const keys = [
  [['ArrowLeft'], '←', 'earlier', () => pan(-0.2)],
  [['ArrowRight'], '→', 'later', () => pan(0.2)],
  [['ArrowUp'], '↑', 'previous line', () => stepInLog(-1)],
  [['ArrowDown'], '↓', 'next line', () => stepInLog(1)],
  [['+', '='], '+', 'zoom in', () => zoomBy(1.6)],
  [['-'], '−', 'zoom out', () => zoomBy(1 / 1.6)],
  [['0'], '0', 'the whole run', () => showSpan(0, runEnd)],
  [['v'], 'v', 'the violation', () => showViolation()],
  [['/'], '/', 'search', () => byId('search').focus()],
  [['n'], 'n', 'next hit', () => nextHit(1)],
  [['N'], 'N', 'previous hit', () => nextHit(-1)],
  [['m'], 'm', 'follow the message', () => followSelected('message')],
  [['f'], 'f', 'follow the stream', () => followSelected('stream')],
  [['p'], 'p', 'the path of the value, or the timeline', () => togglePath()],
  [['d'], 'd', 'dark or light', () => switchTheme()],
  [['Escape'], 'Esc', 'close the help, stop following, clear the selection', () => leave()],
  [['?'], '?', 'this help', () => toggleHelp()],
];

function followSelected(what) {
  const item = state.selected;
  if (item?.type === 'packet') {
    follow(() => (what === 'message' ? followMessage(item.index) : followStream(packets.flow[item.index])));
  } else if (item?.type === 'line' && what === 'stream' && lines.flow[item.index] >= 0) {
    follow(() => followStream(lines.flow[item.index]));
  }
}

function toggleHelp() {
  const help = byId('help');
  if (help.open) help.close();
  else help.showModal();
}

function leave() {
  if (byId('help').open) return byId('help').close();
  if (state.following) return stopFollowing();
  select(null);
}

function isTyping(target) {
  return target instanceof HTMLSelectElement || (target instanceof HTMLInputElement && target.type !== 'checkbox');
}

function startKeys() {
  const list = byId('help-keys');
  for (const [, shown, what] of keys) list.append(element('dt', '', shown), element('dd', '', what));
  byId('help-button').addEventListener('click', toggleHelp);
  byId('help-close').addEventListener('click', toggleHelp);
  document.addEventListener('keydown', event => {
    if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target)) return;
    const found = keys.find(([names]) => names.includes(event.key));
    if (!found) return;
    event.preventDefault();
    found[3]();
  });
}

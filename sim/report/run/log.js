// The list of log lines. Only the rows on the screen are elements.

const log = { rows: [], rowHeight: 21, list: byId('log'), space: byId('log-space'), syncing: false, pending: false };

function fillLog() {
  log.rows = [];
  for (let i = 0; i < lines.count; ++i) {
    if (shown.lines[i] && isInTab(i) && !(state.following?.what === 'stream' && lineIsDim(i))) log.rows.push(i);
  }
  log.times = Float64Array.from(log.rows, i => lines.at[i]);
  log.space.style.height = log.rows.length * log.rowHeight + 'px';
  // Servers begin their lines with long prefixes, so the list also scrolls sideways.
  const longest = d3.max(log.rows, i => lines.text[i].length) ?? 0;
  if (data.has_executables) log.space.style.minWidth = `calc(220px + ${Math.min(longest, 400)}ch)`;
  byId('log-count').textContent = `${grouped(log.rows.length)} lines`;
  showLog();
}

function rowOf(place) {
  const i = log.rows[place];
  const row = element('div', 'row');
  row.setAttribute('role', 'option');
  row.setAttribute('aria-setsize', log.rows.length);
  row.setAttribute('aria-posinset', place + 1);
  row.id = 'line-' + i;
  row.dataset.line = i;
  row.style.top = place * log.rowHeight + 'px';
  if (isInView(lines.at[i])) row.classList.add('in-view');
  if (isSelected('line', i)) {
    row.classList.add('selected');
    row.setAttribute('aria-selected', 'true');
  }
  if (search.lines.has(i)) row.classList.add('hit');
  const kind = data.line_kinds[lines.kind[i]];
  row.classList.add(lines.hasMessage[i] ? 'of-message' : 'of-' + kind);
  if (kind === 'log') row.classList.add('level-' + levels[lines.level[i]]);
  row.append(element('span', 'at', timeText(lines.at[i], 1e3)), element('span', 'who', processName(i)),
             element('span', 'what', lines.text[i]));
  row.title = lines.text[i];
  return row;
}

function showLog() {
  const first = Math.max(0, Math.floor(log.list.scrollTop / log.rowHeight) - 3);
  const last = Math.min(log.rows.length, first + Math.ceil(log.list.clientHeight / log.rowHeight) + 7);
  const rows = [];
  for (let place = first; place < last; ++place) rows.push(rowOf(place));
  log.space.replaceChildren(...rows);
  const selected = state.selected?.type === 'line' ? 'line-' + state.selected.index : '';
  if (selected) log.list.setAttribute('aria-activedescendant', selected);
  else log.list.removeAttribute('aria-activedescendant');
}

function showLogSoon() {
  if (log.pending) return;
  log.pending = true;
  requestAnimationFrame(() => {
    log.pending = false;
    showLog();
  });
}

function scrollLogTo(place) {
  const top = Math.max(0, place * log.rowHeight);
  if (Math.abs(log.list.scrollTop - top) >= 1) log.list.scrollTop = top;
  showLogSoon();
}

// The list scrolls with the picture, except while the reader uses the list. It is only updated a few
// times per second, because its layout takes longer than drawing the picture.
const syncEvery = 120;

function syncLogSoon() {
  if (log.syncing) return;
  log.syncing = true;
  setTimeout(() => {
    log.syncing = false;
    syncLog();
  }, syncEvery);
}

function syncLog() {
  if (log.list.matches(':hover') || document.activeElement === log.list) return showLogSoon();
  const selected = state.selected?.type === 'line' && isInView(timeOf(state.selected));
  const place = selected ? placeOf(state.selected.index) - 4 : lowerBound(log.times, view.x.domain()[0]);
  scrollLogTo(place);
}

function placeOf(line) {
  return d3.bisectLeft(log.rows, line);
}

function markLog() {
  if (state.selected?.type === 'line') {
    const place = placeOf(state.selected.index);
    const top = place * log.rowHeight;
    if (top < log.list.scrollTop || top + log.rowHeight > log.list.scrollTop + log.list.clientHeight) {
      scrollLogTo(place - 4);
    }
  }
  showLogSoon();
}

function stepInLog(way) {
  const at = state.selected?.type === 'line' ? placeOf(state.selected.index) + way
                                             : lowerBound(log.times, view.x.domain()[0]);
  const line = log.rows[Math.max(0, Math.min(log.rows.length - 1, at))];
  if (line !== undefined) select({ type: 'line', index: line }, { move: true });
}

function startLog() {
  log.list.addEventListener('scroll', showLogSoon, { passive: true });
  log.list.addEventListener('click', event => {
    const row = event.target.closest('.row');
    if (row) select({ type: 'line', index: Number(row.dataset.line) }, { move: true });
  });
  log.list.addEventListener('keydown', event => {
    const way = { ArrowDown: 1, ArrowUp: -1, PageDown: 15, PageUp: -15 }[event.key];
    if (way === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    stepInLog(way);
  });
  view.listeners.push(syncLogSoon);
}

// For printing: a table of the lines in view.
const printedMax = 3000;

function fillPrint() {
  const [from, until] = view.x.domain();
  const inView = log.rows.filter(i => from <= lines.at[i] && lines.at[i] <= until);
  const table = byId('print-log');
  table.replaceChildren();
  for (const i of inView.slice(0, printedMax)) {
    const row = table.insertRow();
    for (const text of [timeText(lines.at[i], 1e3), processName(i), lines.text[i]]) row.insertCell().textContent = text;
  }
  byId('print-note').textContent = `${timeText(from, 1e6)} to ${timeText(until, 1e6)}: ${grouped(inView.length)} lines` +
    (inView.length > printedMax ? `, of which only the first ${grouped(printedMax)} are printed` : '');
}

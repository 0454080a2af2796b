// The path of a value as a sequence diagram, which takes the place of the timeline.

/* global byId, data, element, lines, lowerBound, select, timeText */
/* exported showPath, startPath, togglePath */

const pathLanes = [...new Set((data.path?.steps ?? []).flatMap(step => [step.from, step.to]).filter(Boolean))];
const laneShare = name => (pathLanes.indexOf(name) + 0.5) / pathLanes.length * 100;

function showPath(isShown) {
  if (!data.path) return;
  byId('path').hidden = !isShown;
  document.querySelector('main').classList.toggle('with-path', isShown);
  byId('show-path').setAttribute('aria-pressed', isShown);
  byId('show-timeline').setAttribute('aria-pressed', !isShown);
}

function togglePath() {
  showPath(byId('path').hidden);
}

// It starts at its lane, and takes the wider side.
function pathLabel(text, remark, left, right) {
  const label = element('span', 'label');
  text.split(data.path.value).forEach((part, index) => {
    if (index > 0) label.append(element('mark', '', data.path.value));
    label.append(part);
  });
  if (remark) label.append(' ', element('em', '', remark));
  if (left + right <= 100) {
    label.style.marginLeft = `calc(${left}% + 8px)`;
  } else {
    label.style.marginRight = `calc(${100 - right}% + 8px)`;
    label.classList.add('at-end');
  }
  return label;
}

function pathArrow(from, to, text, remark, className) {
  const [left, right] = [laneShare(from), laneShare(to)].sort((a, b) => a - b);
  const arrow = element('span', `arrow ${laneShare(from) < laneShare(to) ? 'forward' : 'back'} ${className}`);
  arrow.style.marginLeft = left + '%';
  arrow.style.width = from === to ? '24px' : right - left + '%';
  return [pathLabel(text, remark, left, right), arrow];
}

function pathParts(step) {
  if (step.kind === 'fault') return [element('span', 'label', `fault: ${step.text}${step.remark && ` (${step.remark})`}`)];
  if (!step.to) return [pathLabel(step.text, step.remark, laneShare(step.from), laneShare(step.from))];
  const style = `${step.kind === 'reply' ? 'dashed' : ''} ${step.is_unread ? 'unread' : ''}`;
  const parts = pathArrow(step.from, step.to, step.text, step.remark, style);
  return step.reply ? [...parts, ...pathArrow(step.to, step.from, step.reply, '', 'dashed')] : parts;
}

function itemOfStep(step) {
  // The text of a hang-up continues with the connection that it has ended.
  const isSame = each => each.from === step.at && (each.text === step.text || each.text.startsWith(`${step.text} (`));
  const fault = step.kind === 'fault' ? data.faults.findIndex(isSame) : -1;
  if (fault >= 0) return { type: 'fault', index: fault };
  const line = lowerBound(lines.event, step.event);
  return line < lines.count ? { type: 'line', index: line } : null;
}

function pathRow(step) {
  const row = element('button', 'step of-' + step.kind);
  row.type = 'button';
  const lanes = element('span', 'lanes');
  lanes.append(...pathParts(step));
  row.append(element('span', 'at', timeText(step.at, 1e3)), lanes);
  row.title = [step.from, step.to].filter(Boolean).join(' → ');
  row.addEventListener('click', () => select(itemOfStep(step), { move: true }));
  return row;
}

function startPath() {
  if (!data.path) return;
  const { value, obstacle, steps, omitted } = data.path;
  byId('views').hidden = false;
  byId('show-path').addEventListener('click', () => showPath(true));
  byId('show-timeline').addEventListener('click', () => showPath(false));
  for (const id of ['whole', 'zoom-in', 'zoom-out']) byId(id).addEventListener('click', () => showPath(false));
  byId('path-value').textContent = value;
  byId('path-note').textContent = obstacle || (omitted > 0 ? `without ${omitted} minor step${omitted === 1 ? '' : 's'}` : '');
  byId('path').style.setProperty('--lanes', Math.max(1, pathLanes.length));
  byId('path-lanes').append(...pathLanes.map(name => element('strong', '', name)));
  byId('path-steps').append(...steps.map(pathRow));
  showPath(steps.length > 0 && location.hash === '');
}

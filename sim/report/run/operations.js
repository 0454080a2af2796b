// The operations of clients and the cases of test suites, as bars above their lanes.

/* global data, drawn, durationText, fitted, font, isSelected, timeText, view */
/* exported drawOperations, operationAt, operationFields */

const outcomes = {
  ok: { colour: 'k0', text: 'returned' },
  mismatch: { colour: 'k5', text: 'found another value' },
  failed: { colour: 'k2', text: 'failed, without effect' },
  unknown: { colour: 'l3', text: 'has no end: it may or may not have taken effect' },
  passed: { colour: 'k0', text: 'passed' },
  excused: { colour: 'l3', text: 'failed with an outage' },
  wrong: { colour: 'violation', text: 'failed' },
};

// One without an end reaches to the next call of its client, so that it does not cover them all.
function operationEnds() {
  const nextCall = new Map();
  const ends = new Float64Array(data.operations.length);
  for (let i = ends.length - 1; i >= 0; --i) {
    const { process, from, until } = data.operations[i];
    ends[i] = until ?? nextCall.get(process) ?? data.end;
    nextCall.set(process, from);
  }
  return ends;
}

const operationUntil = operationEnds();
const hasCalls = data.operations.some(operation => !operation.is_case);

function drawOperations() {
  const context = view.context;
  const height = 14;
  drawn.operations = [];
  data.operations.forEach((operation, index) => {
    const lane = view.laneOf[data.processes[operation.process].host];
    const left = Math.max(view.left - 4, view.x(operation.from));
    const right = Math.min(view.width, Math.max(view.x(operation.from) + 3, view.x(operationUntil[index])));
    if (!lane || right < left) return;
    const top = lane.y - 8 - height - (operation.is_case && hasCalls ? height + 2 : 0);
    drawn.operations.push({ type: 'operation', index, left, right, top, bottom: top + height });
    context.fillStyle = view.colours[isSelected('operation', index) ? 'select' : outcomes[operation.outcome].colour];
    // Cases follow each other without a pause, so a gap tells them apart.
    context.fillRect(left, top, right - left - (operation.is_case ? 1 : 0), height);
    if (right - left < 30) return;
    context.font = font;
    context.fillStyle = view.colours.paper;
    context.fillText(fitted(operation.text, right - left - 6), left + 3, top + 11);
  });
}

function operationAt(x, y) {
  return drawn.operations.find(bar => bar.left - 1 <= x && x <= bar.right + 1 && bar.top <= y && y <= bar.bottom);
}

function caseFields({ process, text, outcome, from, until, message }) {
  const fields = [['Test case', text], ['Of', data.processes[process].name], ['Outcome', outcomes[outcome].text],
                  ['Ran', `from about ${timeText(from)} to ${timeText(until)}, as estimated from its results`]];
  if (message) fields.push(['Message', message]);
  return fields;
}

function operationFields(index) {
  if (data.operations[index].is_case) return caseFields(data.operations[index]);
  const { process, text, outcome, from, until } = data.operations[index];
  const fields = [['Operation', text], ['By', data.processes[process].name], ['Outcome', outcomes[outcome].text],
                  ['Called', timeText(from)]];
  if (until !== null) fields.push(['Ended', `${timeText(until)}, after ${durationText(until - from)}`]);
  return fields;
}

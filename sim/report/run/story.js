// The faults and the failure as a list, and the time span in which the page opens.

/* global byId, data, element, isSelected, nearSpan, runEnd, select, showSpan, showTime, timeOf, timeText */
/* exported fillStory, markStory, showStory */

// A shrunk run has so few faults that all of them matter.
const fewFaults = 10;

function storyRow(item, text, className) {
  const row = element('button', className);
  row.type = 'button';
  row.item = item;
  row.append(element('span', 'at', timeText(timeOf(item), 1e3)), element('span', 'what', text));
  row.addEventListener('click', () => select(item, { move: true }));
  return row;
}

// The test case that has failed the run, if there is one.
function failedCase() {
  return data.operations.findLast(each => each.outcome === 'wrong' && each.text === data.violation.invariant);
}

// A pass goes on after a case has failed, so the last faults can have nothing to do with that case.
// The list opens at the first fault within the case, or else at the last one before it.
function scrollStory(list) {
  const failed = failedCase();
  if (!failed || data.faults.length === 0) {
    list.scrollTop = list.scrollHeight;
    return;
  }
  const within = data.faults.findIndex(fault => failed.from <= fault.from && fault.from <= failed.until);
  const index = within >= 0 ? within : Math.max(0, data.faults.findLastIndex(fault => fault.from < failed.from));
  list.scrollTop += list.querySelectorAll('button')[index].getBoundingClientRect().top - list.getBoundingClientRect().top;
}

function fillStory() {
  const list = byId('story');
  data.faults.forEach((fault, index) => {
    const text = fault.destroyed ? `${fault.text}; ${fault.destroyed}` : fault.text;
    list.append(storyRow({ type: 'fault', index }, text, 'of-fault'));
  });
  if (data.faults.length === 0) list.append(element('p', 'hint', 'The run has no faults.'));
  if (!data.violation) return;
  byId('story-title').textContent = 'Faults and failure';
  list.append(storyRow({ type: 'violation', index: 0 }, `${data.violation.invariant} failed`, 'of-failure'));
  scrollStory(list);
}

function markStory() {
  for (const row of byId('story').querySelectorAll('button')) {
    row.classList.toggle('selected', isSelected(row.item.type, row.item.index));
  }
}

// From a request that was never answered to the next fault.
function showRequest(sent) {
  const next = data.faults.find((fault) => fault.from >= sent)?.from ?? sent;
  const margin = Math.max((next - sent) / 4, 1e8);
  showSpan(Math.max(sent / 2, sent - margin), Math.min(runEnd, next + margin));
}

function showStory() {
  if (!data.violation) return showSpan(0, runEnd);
  if (data.violation.liveness && data.violation.cause_at !== null) return showRequest(data.violation.cause_at);
  const failed = failedCase();
  if (failed) {
    const around = Math.max(failed.until - failed.from, 2e6);
    return showSpan(failed.from - around, failed.until + around);
  }
  const end = data.violation.at;
  if (data.faults.length === 0 || data.faults.length > fewFaults) return showTime(end, nearSpan());
  const first = data.faults[0].from;
  const margin = Math.max((end - first) / 8, 1e8);
  // If it can, the span begins after time 0, which has the whole set-up.
  showSpan(Math.max(first / 2, first - margin), Math.min(runEnd, end + margin));
}

// The tabs of the log: what programs have printed, the checks of clients, messages, or all lines.

/* global byId, data, element, fillLog, lines, logKind, syncLog */
/* exported isInTab, showTabOf, startTabs */

const isOfStory = i => ['fault', 'note', 'process'].includes(data.line_kinds[lines.kind[i]]);
// Nodes log their users' data, so only the lines of clients are checks.
const isCheck = i => lines.kind[i] === logKind && lines.text[i].startsWith('@') && data.processes[lines.process[i]].client;
// Each is also read, which would list it twice.
const isMessage = i => lines.hasMessage[i] === 1 && /^(wrote|sent) /.test(lines.text[i]);

const tabs = [
  { name: 'Output', has: i => lines.kind[i] === logKind || isOfStory(i) },
  { name: 'Operations', has: i => isCheck(i) || (isOfStory(i) && lines.process[i] < 0), needs: isCheck },
  { name: 'Messages', has: i => isMessage(i) || isOfStory(i), needs: isMessage },
  { name: 'All', has: () => true },
];
const allLines = tabs.at(-1);
let openTab = data.has_executables ? tabs[0] : allLines;

function isInTab(line) {
  return openTab.has(line);
}

function markTabs() {
  for (const tab of tabs) tab.button?.setAttribute('aria-pressed', tab === openTab);
}

function showTab(tab) {
  openTab = tab;
  markTabs();
  fillLog();
}

function showTabOf(line) {
  if (!isInTab(line)) showTab(allLines);
}

function startTabs() {
  for (const tab of tabs) {
    if (tab.needs && !lines.kind.some((kind, i) => tab.needs(i))) continue;
    tab.button = element('button', '', tab.name);
    tab.button.type = 'button';
    tab.button.addEventListener('click', () => {
      showTab(tab);
      syncLog();
    });
    byId('tabs').append(tab.button);
  }
  markTabs();
}

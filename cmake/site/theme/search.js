// Lists the sections of the manual that have all words of the query. Unlike MkDocs' own script, it needs no server.
/* eslint-env browser */
/* global lunr, searchIndex */
'use strict';

const contextLength = 120;
const query = new URLSearchParams(location.search).get('q') || '';
const entries = new Map(searchIndex.docs.map(entry => [entry.location, entry]));
const titleOf = entry => new DOMParser().parseFromString(entry.title, 'text/html').body.textContent;

lunr.tokenizer.separator = /\W+/;  // so that `sleep_for` finds `env.clock.sleep_for(1s)`
const index = lunr(builder => {
  builder.pipeline.remove(lunr.stopWordFilter);
  builder.ref('location');
  builder.field('title', { boost: 10 });
  builder.field('text');
  searchIndex.docs.filter(entry => entry.location.includes('#')).forEach(entry => builder.add(entry));
});
const words = lunr.tokenizer(query).map(String);
const results = words.length ? index.search(words.map(word => `+${word}`).join(' ')) : [];

document.querySelector('input').value = query;
document.querySelector('h1').textContent = `${results.length} ${results.length === 1 ? 'result' : 'results'} for “${query}”`;
for (const { ref } of results) {
  const section = entries.get(ref);
  const titles = new Set([entries.get(ref.split('#')[0]), section].map(titleOf));
  const link = Object.assign(document.createElement('a'), { href: ref, textContent: [...titles].join(' › ') });
  const start = Math.max(0, section.text.toLowerCase().indexOf(words[0]) - contextLength);
  const result = document.createElement('p');
  result.append(link, document.createElement('br'), `${start ? '…' : ''}${section.text.slice(start, start + 2 * contextLength)}…`);
  document.querySelector('main').append(result);
}

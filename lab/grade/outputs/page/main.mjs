/**
 * The script of the class page. It adds sorting, filtering and auto-refresh; the page is complete without it.
 */
import { createTable } from './table.mjs';
import { renewWhile, resume } from './renewal.mjs';

const form = document.getElementById('filter');
const renew = document.getElementById('renew');
const table = createTable(document.querySelector('table.class'), (column, order) => {
  choose({ column, order });
  show();
});

/**
 * Returns the view settings. They are stored in the URL hash, so that a link preserves them:
 * `#column=2&order=descending&name=ada&lost=reads`.
 */
function chosen() {
  return Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
}

/** Merges `changes` into the view settings. An empty value removes a setting. */
function choose(changes) {
  const choices = Object.entries({ ...chosen(), ...changes }).filter(([, value]) => value !== '');
  history.replaceState(history.state, '', `#${new URLSearchParams(choices)}`);
}

function show() {
  const { column, order = 'ascending', name = '', lost = '', renewed } = chosen();
  table.sort(Number(column), order);
  form.querySelector('output').value = `${table.filter(name, lost)} of ${table.size}`;
  if (form.elements.name.value !== name) form.elements.name.value = name;
  form.elements.lost.value = lost;
  if (renew !== null) renew.checked = renewed !== 'no';
}

form.addEventListener('input', () => {
  choose({ name: form.elements.name.value, lost: form.elements.lost.value });
  show();
});
form.addEventListener('submit', (event) => event.preventDefault());
renew?.addEventListener('change', () => choose({ renewed: renew.checked ? '' : 'no' }));
for (const link of document.querySelectorAll('a.filter'))
  link.addEventListener('click', (event) => {
    event.preventDefault();
    choose({ lost: new URLSearchParams(link.hash.slice(1)).get('lost'), name: '' });
    show();
    form.scrollIntoView();
  });
addEventListener('hashchange', show);

show();
document.body.classList.add('ready');
resume();
if (renew !== null) renewWhile(() => renew.checked);

/**
 * The script of the grade overview page. It adds sorting, filtering and auto-refresh. The page shows all its
 * content even without the script.
 */
import { createTable } from './table.mjs';
import { refreshWhile, restoreViewState } from './refresh.mjs';

const form = document.getElementById('filter');
const refresh = document.getElementById('renew');
const table = createTable(document.querySelector('table.class'), (column, order) => {
  updateSettings({ column, order });
  show();
});

/**
 * Returns the view settings. They are stored in the URL hash, so that a link preserves them:
 * `#column=2&order=descending&name=ada&lost=reads`.
 */
function readSettings() {
  return Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
}

/** Merges `changes` into the view settings. An empty value removes a setting. */
function updateSettings(changes) {
  const choices = Object.entries({ ...readSettings(), ...changes }).filter(([, value]) => value !== '');
  history.replaceState(history.state, '', `#${new URLSearchParams(choices)}`);
}

function show() {
  const { column, order = 'ascending', name = '', lost = '', renewed } = readSettings();
  table.sort(Number(column), order);
  form.querySelector('output').value = `${table.filter(name, lost)} of ${table.size}`;
  if (form.elements.name.value !== name) form.elements.name.value = name;
  form.elements.lost.value = lost;
  if (refresh !== null) refresh.checked = renewed !== 'no';
}

form.addEventListener('input', () => {
  updateSettings({ name: form.elements.name.value, lost: form.elements.lost.value });
  show();
});
form.addEventListener('submit', (event) => event.preventDefault());
refresh?.addEventListener('change', () => updateSettings({ renewed: refresh.checked ? '' : 'no' }));
for (const link of document.querySelectorAll('a.filter'))
  link.addEventListener('click', (event) => {
    event.preventDefault();
    updateSettings({ lost: new URLSearchParams(link.hash.slice(1)).get('lost'), name: '' });
    show();
    form.scrollIntoView();
  });
addEventListener('hashchange', show);

show();
document.body.classList.add('ready');
restoreViewState();
if (refresh !== null) refreshWhile(() => refresh.checked);

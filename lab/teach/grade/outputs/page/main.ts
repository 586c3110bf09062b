/**
 * The script of the grade overview page. It adds sorting, filtering and auto-refresh. The page shows all its
 * content even without the script.
 */
import { find } from '../../../../support/page/elements.ts';
import { createTable } from './table.ts';
import { refreshWhile, restoreViewState } from './refresh.ts';

type Settings = Partial<Record<'column' | 'order' | 'name' | 'lost' | 'renewed', string>>;

const form = find('#filter', HTMLFormElement);
const nameInput = find('#name', HTMLInputElement, form);
const lostChoice = find('#lost', HTMLSelectElement, form);
const refresh = document.querySelector<HTMLInputElement>('input#renew');
const table = createTable(find('table.class', HTMLTableElement), (column, order) => {
  updateSettings({ column: String(column), order });
  show();
});

/**
 * Returns the view settings. They are stored in the URL hash, so that a link preserves them:
 * `#column=2&order=descending&name=ada&lost=reads`.
 */
function readSettings(): Settings {
  return Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
}

/** Merges `changes` into the view settings. An empty value removes a setting. */
function updateSettings(changes: Settings): void {
  const choices = Object.entries({ ...readSettings(), ...changes }).filter(([, value]) => value !== '');
  history.replaceState(history.state, '', `#${new URLSearchParams(choices).toString()}`);
}

function show(): void {
  const { column, order = 'ascending', name = '', lost = '', renewed } = readSettings();
  table.sort(Number(column), order);
  find('output', HTMLOutputElement, form).value = `${table.filter(name, lost)} of ${table.size}`;
  if (nameInput.value !== name) nameInput.value = name;
  lostChoice.value = lost;
  if (refresh !== null) refresh.checked = renewed !== 'no';
}

form.addEventListener('input', () => {
  updateSettings({ name: nameInput.value, lost: lostChoice.value });
  show();
});
form.addEventListener('submit', (event) => event.preventDefault());
refresh?.addEventListener('change', () => updateSettings({ renewed: refresh.checked ? '' : 'no' }));
for (const link of document.querySelectorAll<HTMLAnchorElement>('a.filter'))
  link.addEventListener('click', (event) => {
    event.preventDefault();
    updateSettings({ lost: new URLSearchParams(link.hash.slice(1)).get('lost') ?? '', name: '' });
    show();
    form.scrollIntoView();
  });
addEventListener('hashchange', show);

show();
document.body.classList.add('ready');
restoreViewState();
if (refresh !== null) refreshWhile(() => refresh.checked);

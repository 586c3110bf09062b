/** Applies the chosen theme before a page is shown, and handles its theme button. Each change fires `themechange`. */

/** The key of VitePress, so that the documentation site agrees. Its values are `light`, `dark` and `auto`. */
const key = 'vitepress-theme-appearance';
/** Where the tutorial's page of version 0.7 stored the choice, as JSON. */
const formerKey = 'raft-lab:tutorial:theme';

const root = document.documentElement;
const prefersDark = matchMedia('(prefers-color-scheme: dark)');

function storedTheme(): string {
  try {
    // VitePress stores `auto` on the first visit, so that value does not outrank a former choice.
    const theme = localStorage.getItem(key) ?? 'auto';
    return theme === 'auto' ? (localStorage.getItem(formerKey)?.replaceAll('"', '') ?? theme) : theme;
  } catch {
    return 'auto';
  }
}

function store(theme: string): void {
  try {
    localStorage.setItem(key, theme);
    localStorage.removeItem(formerKey);
  } catch {
    // Without storage, the choice lasts until the page is closed.
  }
}

function show(theme: string): void {
  root.dataset.theme = theme;
  dispatchEvent(new Event('themechange'));
}

const initial = storedTheme();
if (initial !== 'auto') store(initial);
show(frameElement?.ownerDocument.documentElement.dataset.theme ?? initial);

prefersDark.addEventListener('change', () => show(root.dataset.theme ?? 'auto'));
addEventListener('storage', (event) => {
  if (event.key === key) show(event.newValue ?? 'auto');
});
addEventListener('pageshow', ({ persisted }) => {
  if (persisted) show(storedTheme());
});
addEventListener('click', ({ target }) => {
  if (!(target instanceof HTMLButtonElement) || target.id !== 'theme') return;
  const wantsDark = getComputedStyle(root).colorScheme !== 'dark';
  const theme = wantsDark === prefersDark.matches ? 'auto' : wantsDark ? 'dark' : 'light';
  store(theme);
  show(theme);
});

/** Applies the chosen theme before a page is shown, and handles its theme button. Each change fires `themechange`. */
import { migrateTheme } from '../../../formats/migrate/browser.ts';

/** The key of VitePress, so that the documentation site agrees. Its values are `light`, `dark` and `auto`. */
const key = 'vitepress-theme-appearance';

const root = document.documentElement;
const prefersDark = matchMedia('(prefers-color-scheme: dark)');

function storedTheme(): string {
  try {
    migrateTheme(localStorage, key);
    return localStorage.getItem(key) ?? 'auto';
  } catch {
    return 'auto';
  }
}

function store(theme: string): void {
  try {
    localStorage.setItem(key, theme);
  } catch {
    // Without storage, the choice lasts until the page is closed.
  }
}

function show(theme: string): void {
  root.dataset.theme = theme;
  dispatchEvent(new Event('themechange'));
}

show(frameElement?.ownerDocument.documentElement.dataset.theme ?? storedTheme());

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

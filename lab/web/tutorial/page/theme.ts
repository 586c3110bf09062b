/** The theme follows the system until the student switches it. */
import { isString, type Store } from './store.ts';

const { dataset } = document.documentElement;

export function applyTheme(store: Store): void {
  const theme = store.get('theme', isString);
  if (theme !== undefined) dataset.theme = theme;
}

export function switchTheme(store: Store): void {
  const isDark = dataset.theme
    ? dataset.theme === 'dark'
    : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = isDark ? 'light' : 'dark';
  store.set('theme', dataset.theme);
}

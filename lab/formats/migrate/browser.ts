/** What the pages of earlier releases left in a browser's storage, and in links. Every page bundles this file. */

interface KeyValueStorage {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
  removeItem(key: string): void;
}

/** Where the tutorial's page of version 0.7 stored the theme, as JSON. */
const tutorialThemeKey = 'raft-lab:tutorial:theme';

/** Moves that choice to `key`. VitePress stores `auto` there on the first visit, so this value does not outrank it. */
export function migrateTheme(storage: KeyValueStorage, key: string): void {
  const chosen = storage.getItem(tutorialThemeKey);
  if (chosen === null) return;
  if ((storage.getItem(key) ?? 'auto') === 'auto') storage.setItem(key, chosen.replaceAll('"', ''));
  storage.removeItem(tutorialThemeKey);
}

/** The links of earlier reports to the playground have `scene=` in place of `scenario=`. */
export function migrateLink({ scene, ...fields }: Record<string, string>): Record<string, string> {
  return { ...(scene !== undefined && { scenario: scene }), ...fields };
}

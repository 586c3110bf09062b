import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { migrateTheme } from './browser.ts';

const sample = readFileSync(new URL('testdata/7a3bd828/browser/theme.json', import.meta.url), 'utf8');

test.each([
  [{}, 'dark'],
  [{ theme: 'auto' }, 'dark'],
  [{ theme: 'light' }, 'light'],
])("with %j, the tutorial's stored theme becomes %s", (later, theme) => {
  const items = new Map(Object.entries({ ...(JSON.parse(sample) as Record<string, string>), ...later }));
  const storage = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
    removeItem: (key: string) => void items.delete(key),
  };
  migrateTheme(storage, 'theme');
  expect(Object.fromEntries(items)).toEqual({ theme });
});

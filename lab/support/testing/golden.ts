import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from '@jest/globals';

/**
 * Compares `text` with a golden file. Golden files are the only tests of wording; other tests assert codes, rules and
 * nodes. `make golden` rewrites the files.
 */
export function expectGolden(text: string, file: URL | string): void {
  if (process.env.GOLDEN === 'rewrite') writeFileSync(file, text);
  expect(text).toBe(readFileSync(file, 'utf8'));
}

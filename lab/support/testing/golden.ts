import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from '@jest/globals';

/**
 * Compares `text` with a golden file. Only golden files test the wording of messages; other tests assert
 * error codes, rule names and node names instead. `make golden` rewrites the files.
 */
export function expectGolden(text: string, file: URL | string): void {
  if (process.env.GOLDEN === 'rewrite') writeFileSync(file, text);
  expect(text).toBe(readFileSync(file, 'utf8'));
}

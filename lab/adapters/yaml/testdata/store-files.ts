/** Writes YAML adapters into a temporary folder, whose name has a space and a placeholder. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';

export const folder = mkdtempSync(join(tmpdir(), 'raft-lab {id} '));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const required = { port: '8000', read: 'GET /{key}', write: 'PUT /{key} {value}' };

/** Returns the path of a file with these lines, and with the required fields that they lack. */
export function storeFile(...lines: readonly string[]): string {
  const text = lines.join('\n');
  const rest = Object.entries(required).filter(([name]) => !new RegExp(`^(${name}|client):`, 'm').test(text));
  const file = join(folder, 'store.yaml');
  writeFileSync(file, [text, ...rest.map((field) => field.join(': '))].join('\n'));
  return file;
}

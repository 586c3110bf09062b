import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { digestOfSources } from './lab-version.ts';

let checkout: string;
let before: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(checkout, path)), { recursive: true });
  writeFileSync(join(checkout, path), text);
}

beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), 'raft-lab-digest-'));
  write('package.json', '{ "dependencies": { "yaml": "2.0.0" } }');
  for (const folder of ['checker', 'lab', 'node', 'workloads']) write(`${folder}/index.ts`, 'old');
  before = digestOfSources(checkout);
});
afterEach(() => rmSync(checkout, { recursive: true }));

test.each([
  ['lab/index.ts', 'new'],
  ['checker/index.ts', 'new'],
  ['lab/teach/raftgo/bridge/main.go', ''],
  ['lab/disks/recorder/main.c', ''],
  ['lab/teach/grade/rubric/default/rubric.yaml', ''],
  ['package.json', '{ "dependencies": { "yaml": "2.0.1" } }'],
])('the digest changes with %s', (path, text) => {
  write(path, text);
  expect(digestOfSources(checkout)).not.toBe(before);
});

test.each([
  'lab/index.test.ts',
  'lab/testdata/plan.json',
  'lab/._index.ts',
  'node/dist/index.d.ts',
  'node/README.md',
])('the digest does not change with %s', (path) => {
  write(path, 'new');
  expect(digestOfSources(checkout)).toBe(before);
});

test("the digest does not depend on the checkout's path", () => {
  renameSync(checkout, `${checkout}-moved`);
  checkout += '-moved';
  expect(digestOfSources(checkout)).toBe(before);
});

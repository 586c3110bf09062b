import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';

test.each([
  'action.yml',
  'examples/ci/.github/workflows/test.yml',
  'examples/class-matrix/.github/workflows/grade.yml',
])('%s uploads each run once, with an action version that supports Node 24', (file) => {
  const text = readFileSync(join(import.meta.dirname, '../..', file), 'utf8');
  const steps = text.split(/^ *- /m).filter((step) => step.includes('actions/upload-artifact'));
  expect(steps.length).toBeGreaterThan(0);
  // The upload-artifact action follows symlinks. Uploading all of `store/` would therefore upload the latest
  // run twice, once through `store/latest`. Version 6 of the action is the first that runs on Node 24.
  for (const step of steps) {
    expect(step).not.toMatch(/path: store\/?$/m);
    expect(Number(/upload-artifact@(?:\w+ # )?v(\d+)/.exec(step)?.[1])).toBeGreaterThanOrEqual(6);
  }
});

test('action.yml pins every action to a commit, as some repositories require', () => {
  const uses =
    readFileSync(join(import.meta.dirname, '../../action.yml'), 'utf8').match(/(?<=uses: )\S+/g) ?? [];
  expect(uses.length).toBeGreaterThan(0);
  expect(uses.filter((action) => !/@[0-9a-f]{40}$/.test(action))).toEqual([]);
});

test.each(['action.yml', '.github/workflows/ci.yaml'])('in %s, a failed upload fails no job', (file) => {
  const text = readFileSync(join(import.meta.dirname, '../..', file), 'utf8');
  const steps = text.split(/^ *- /m).filter((step) => step.includes('actions/upload-artifact'));
  expect(steps.length).toBeGreaterThan(0);
  for (const step of steps) expect(step).toContain('continue-on-error: true');
});

/** Checks that every example in trace.md is a valid trace line, and that every kind of line has an example. */
import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { traceKinds, traceProblem } from '../../lab/formats/history/trace.ts';

const page = readFileSync(new URL('../reference/trace.md', import.meta.url), 'utf8');
const lines = [...page.matchAll(/\{"raft":.*\}/g)].map(([line]) => line);

test.each(lines)('%s', (line) => {
  expect(traceProblem(JSON.parse(line) as Record<string, unknown>)).toBeUndefined();
});

test('every kind of line has an example', () => {
  const shown = lines.map((line) => (JSON.parse(line) as { raft: string }).raft);
  expect([...new Set(shown)].sort()).toEqual([...traceKinds].sort());
});

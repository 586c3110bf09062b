/**
 * The main job in short: real nodes without power, for six seconds. The right node passes, and a wrong one is
 * caught. `jepsen.long.test.ts` has the other plans and mutants.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, jest, test as inTurn } from '@jest/globals';
import { hasLoopDevices } from '../cluster/testdata/loop-devices.ts';
import { caught, decided, jepsen, judged, nothing, troubles } from './testdata/jepsen-run.ts';

// A run takes up to two minutes on a busy machine, and may be done three times.
jest.setTimeout(600_000);

/** Runs mostly wait: they go side by side, each with a store of its own. */
const test = inTurn.concurrent;

test('the reference node passes power-cut.yaml if the power can be cut, and leaves the history of its verdict', async () => {
  const results = await (hasLoopDevices() ? decided : jepsen)('power-cut.yaml', '--cluster', 'process');
  if (hasLoopDevices()) expect(troubles(results)).toEqual([]);
  else expect(judged(results, 'coverage')).toMatch(/^undecided: .*fault:power-cut/);
  const history = await readFile(join(results.directory, 'history.jsonl'), 'utf8');
  const answered = history.split('\n').filter((line) => line.includes('"type":"ok"')).length;
  expect(results.coverage.find(({ name }) => name === 'operations-ok')?.seen).toBe(answered);
});

test('the mutant forgets-log is caught by power-cut.yaml, which names the value', async () => {
  const results = await caught('forgets-log', 'power-cut.yaml', nothing);
  expect(judged(results, 'linearizable')).toMatch(nothing);
  expect(results.exitCode).toBe(1);
});

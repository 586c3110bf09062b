/**
 * Short end-to-end runs: six seconds of real nodes under power cuts. The reference node passes, and a mutant
 * is caught. `example-plans.system.test.ts` has the other plans and mutants.
 */
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect, test as inTurn } from '@jest/globals';
import { whyNoLinux } from '../../support/linux-facilities.ts';
import { caught, decided, showsLostWrite, troubles } from '../testdata/jepsen-run.ts';

/**
 * The tests run concurrently, because a run spends most of its time waiting. Each has its own output folder.
 */
const test = inTurn.concurrent;

const noLinux = whyNoLinux();
if (noLinux !== undefined)
  process.stderr.write(`SKIPPED: a power cut of processes needs Linux, and ${noLinux}.\n`);
const plan =
  noLinux === undefined ? 'power-cut.yaml' : join(import.meta.dirname, '../testdata/kill-all.yaml');

test(`the reference node passes ${basename(plan)}, and its history matches the results`, async () => {
  const results = await decided(plan, '--cluster', 'process');
  expect(troubles(results)).toEqual([]);
  const history = await readFile(join(results.directory, 'history.jsonl'), 'utf8');
  const okCount = history.split('\n').filter((line) => line.includes('"type":"ok"')).length;
  expect(results.coverage.find(({ name }) => name === 'operations-ok')?.seen).toBe(okCount);
});

test('the mutant forgets-log is caught by power-cut.yaml, with evidence of the lost write', async () => {
  const results = await caught('forgets-log', 'power-cut.yaml', showsLostWrite);
  expect(results.exitCode).toBe(1);
});

/**
 * Checks the reproducers in reproducers.md. Each must fail against the mutant that has its bug, and
 * pass against the other mutants and the reference node.
 */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { labelOf } from '../../lab/stages/checks/reported-check.ts';
import { mutantNamed } from '../../lab/support/mutants.ts';
import { simulatedSingleNode } from '../../lab/sim/conformance.ts';
import { readReproducer } from '../../lab/conformance/reproducer/reproducer.ts';
import { replayOn } from '../../lab/conformance/reproducer/replay.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-examples-'));
});
afterAll(() => rm(folder, { recursive: true }));

test('each example reproduces its own violation and no other', async () => {
  const page = await readFile(join(import.meta.dirname, '../reference/reproducers.md'), 'utf8');
  const files = [...page.matchAll(/^```json\n(.*?)^```/gms)].map(([, text]) => text);
  const found: string[] = [];
  for (const text of files) {
    const file = join(folder, 'reproducer.json');
    await writeFile(file, text ?? '');
    const reproducer = await readReproducer(file);
    for (const mutant of ['always-truncates', 'stale-reads', 'never-truncates', undefined]) {
      const node = { seed: 1, mutant: mutant === undefined ? undefined : mutantNamed(mutant) };
      const result = await replayOn({ open: simulatedSingleNode(node) }, reproducer, { times: 1 });
      if (labelOf(result) !== 'passed')
        found.push(`${mutant}: ${'rule' in result ? result.rule : result.outcome}`);
    }
  }
  expect(found).toEqual([
    'always-truncates: truncates-conflicts-only',
    'stale-reads: answers',
    'never-truncates: log-matching',
  ]);
});

/** The small tests on the page show their mistake, and a right node passes them. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { mutantNamed } from '../lab/support/mutants.ts';
import { loneSimulatedNode } from '../lab/sim/rules.ts';
import { readReproducer } from '../lab/conformance/reproducer/reproducer.ts';
import { replayOn } from '../lab/conformance/reproducer/replay.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-examples-'));
});
afterAll(() => rm(folder, { recursive: true }));

test('the small tests in the examples of issues', async () => {
  const page = await readFile(join(import.meta.dirname, 'reproducer-examples.md'), 'utf8');
  const files = [...page.replaceAll(/^> ?/gm, '').matchAll(/^```json\n(.*?)^```/gms)].map(([, text]) => text);
  const found: string[] = [];
  for (const text of files) {
    const file = join(folder, 'small.json');
    await writeFile(file, text ?? '');
    const small = await readReproducer(file);
    for (const mutant of ['always-truncates', 'stale-reads', 'never-truncates', undefined]) {
      const node = { seed: 1, mutant: mutant === undefined ? undefined : mutantNamed(mutant) };
      const play = await replayOn({ open: loneSimulatedNode(node) }, small, { times: 1 });
      if (play.outcome !== 'passed') found.push(`${mutant}: ${'rule' in play ? play.rule : play.outcome}`);
    }
  }
  expect(found).toEqual([
    'always-truncates: log-matching',
    'stale-reads: answers',
    'never-truncates: log-matching',
  ]);
});

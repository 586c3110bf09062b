/** `verify` keeps a reproducer for each bug of a node, until that bug is fixed. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { writeReproducer, readReproducer } from '../conformance/reproducer/reproducer.ts';
import { reproducerOfCase } from '../conformance/shrink/shrink-run.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { deleteSavedFailure, savedReproducerFile, savedReproducersOf } from './saved-failures.ts';
import { commandNode } from './testdata/nodes.ts';

test('a failed test case is saved only for the node and the stage that failed', async () => {
  const store = await mkdtemp(join(tmpdir(), 'raft-lab-reproducers-'));
  const mine = nodeRecord(commandNode('./mine'));
  const names = ['election-one-vote'];
  expect(await savedReproducersOf(store, mine, names)).toEqual([]);
  await writeReproducer(
    savedReproducerFile(store, 'election-one-vote'),
    reproducerOfCase('one-vote', 'n1 voted twice', mine),
  );
  const [file = '', ...others] = await savedReproducersOf(store, mine, names);
  expect(others).toEqual([]);
  expect(await readReproducer(file)).toMatchObject({
    mistake: 'one-vote-a-term',
    seen: 'n1 voted twice',
    steps: [{ do: 'question', name: 'one-vote' }],
  });
  expect(await savedReproducersOf(store, nodeRecord(commandNode('./theirs')), names)).toEqual([]);
  expect(await savedReproducersOf(store, mine, ['reads', 'election'])).toEqual([]);
  await deleteSavedFailure({ file });
  expect(await savedReproducersOf(store, mine, names)).toEqual([]);
  await rm(store, { recursive: true });
});

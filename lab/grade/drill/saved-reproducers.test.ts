/** `raft-lab drill` keeps a reproducer for each bug of a node, until that bug is fixed. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { deleteSavedFailure, saveFailedCase, savedReproducersOf } from './saved-reproducers.ts';

test('a failed test case is saved only for the node and the stage that failed', async () => {
  const store = await mkdtemp(join(tmpdir(), 'raft-lab-reproducers-'));
  const mine = nodeRecord({ cmd: './mine' }, { kind: 'process' }, {});
  const findings = [{ property: 'one-vote', summary: 'One vote.', details: [] }];
  const shown = [{ findings, remarks: [], seen: 'n1 voted twice' }];
  expect(await savedReproducersOf(store, mine, ['election'])).toEqual([]);
  const file = join(store, 'drill-mistakes', 'election-one-vote.json');
  await saveFailedCase(file, { state: 'lost', why: 'It votes twice.', shown }, mine);
  const [saved, ...others] = await savedReproducersOf(store, mine, ['election']);
  expect(others).toEqual([]);
  expect(saved?.test).toMatchObject({
    mistake: 'one-vote-a-term',
    seen: 'n1 voted twice',
    steps: [{ do: 'question', name: 'one-vote' }],
  });
  const theirs = nodeRecord({ cmd: './theirs' }, { kind: 'process' }, {});
  expect(await savedReproducersOf(store, theirs, ['election'])).toEqual([]);
  expect(await savedReproducersOf(store, mine, ['reads'])).toEqual([]);
  if (saved !== undefined) await deleteSavedFailure(saved);
  expect(await savedReproducersOf(store, mine, ['election'])).toEqual([]);
  await rm(store, { recursive: true });
});

/** Steps that need a disk fault, on a machine that cannot inject one. In virtual time. */
import { expect, test } from '@jest/globals';
import { LabError } from '../../support/lab-error.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { loneSimulatedNode } from '../../sim/rules.ts';
import { withoutRoot } from '../../sim/testdata/without-root.ts';
import { supplyFor } from './lesson.ts';
import { fuzz } from '../fuzz/fuzz.ts';
import { exitCodeOfPlays, playsToJunit, renderPlay } from '../report/render-reproducer.ts';
import { SmallTestRunner, type Opener, type Play } from './runner.ts';
import type { Step } from './steps.ts';

const append: Step = { do: 'append', writes: 1, peers: 'all' };
const powerCut: readonly Step[] = [append, { do: 'restart', power: true }];

function opener(mutant?: string, labSyncsWrites = false): Opener {
  const open = loneSimulatedNode({ seed: 1, mutant: mutant === undefined ? undefined : mutantNamed(mutant) });
  return { open: (settings) => open(settings).then(withoutRoot), labSyncsWrites };
}

async function play(steps: readonly Step[], nodes: Opener): Promise<Play> {
  await using runner = new SmallTestRunner(nodes, supplyFor(steps));
  return await runner.play({ voters: 5, snapshotEntries: 8, steps });
}

test.each<[string, readonly Step[]]>([
  ['a power cut', powerCut],
  ['a stalled disk', [{ do: 'stall' }, append]],
])('a reproducer with %s is skipped, with the remedy in every output', async (_, steps) => {
  const result = await play(steps, opener('never-flushes'));
  expect(result).toMatchObject({
    outcome: 'undecided',
    skipped: { reason: expect.stringContaining('no root') },
  });
  const played = [{ file: 'a.json', play: result, ms: 1 }];
  expect(exitCodeOfPlays(played)).toBe(3);
  expect(renderPlay(result, 1)).toContain('sudo');
  expect(playsToJunit(played)).toMatch(/<skipped message="[^"]*sudo/);
});

test('it still fails a node that loses its log in a kill', async () => {
  expect(await play(powerCut, opener('forgets-log'))).toMatchObject({ outcome: 'broken' });
});

test('a kill replaces the power cut if the lab does the flush', async () => {
  expect(await play(powerCut, opener(undefined, true))).toMatchObject({
    outcome: 'kept',
    examined: { kills: 1, peerMessages: expect.any(Number) },
  });
});

function runFuzz(nodes: Opener, signal: AbortSignal): ReturnType<typeof fuzz> {
  return fuzz(nodes, { firstSeed: 1, atATime: 1, signal, interrupted: signal, record: undefined });
}

test('fuzzing leaves disk faults out and says so', async () => {
  const enough = new AbortController();
  const { open } = opener();
  let opened = 0;
  // The probe, the lesson, and a cluster for each of the first seeds, whose numbers of voters differ.
  const counting: Opener['open'] = (settings) => {
    opened += 1;
    if (opened > 5) enough.abort();
    return open(settings);
  };
  const { plays } = await runFuzz({ open: counting }, enough.signal);
  expect(plays).toMatchObject({
    undecided: [],
    examined: { peerMessages: expect.any(Number) },
    skippedDiskSteps: { remedy: expect.stringContaining('root') },
  });
});

test('fuzzing that finishes no sequence is no pass', async () => {
  const { plays } = await runFuzz(opener(), AbortSignal.abort());
  expect(plays).toMatchObject({ held: 0, skipped: { remedy: expect.stringContaining('--for') } });
});

test('peers that cannot be simulated are a failure of the lab', async () => {
  const error = new LabError('environment', 'the peers cannot listen');
  const open: Opener['open'] = async (settings) =>
    Object.assign(await opener().open(settings), { playPeers: () => Promise.reject(error) });
  await expect(play([append], { open })).rejects.toBe(error);
  await expect(runFuzz({ open }, new AbortController().signal)).rejects.toBe(error);
});

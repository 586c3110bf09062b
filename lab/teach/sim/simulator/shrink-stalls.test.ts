import { expect, test } from '@jest/globals';
import type { Stall } from '../../../formats/recording/program-run.ts';
import { replaysMax, shrinkStalls } from './shrink-stalls.ts';

const failure = { atNs: 10e9, node: 'n1', goroutine: 7 };

/** One stall of a millisecond on n2 every 10 ms, until a second after the failure. */
const background: readonly Stall[] = Array.from({ length: 1_100 }, (_, at) => ({
  id: `s${at}`,
  node: 'n2',
  atNs: at * 1e7,
  durationNs: 1e6,
  kind: 'lock',
  at: { file: 'raft.go', line: 1 },
}));
const ofSender: Stall = {
  id: 'sender',
  node: 'n1',
  atNs: 9.5e9,
  durationNs: 1e4,
  kind: 'lock',
  at: { file: 'raft.go', line: 2 },
  stack: { goroutine: 7, state: 'running', frames: [] },
};

async function shrink(fails: (ids: readonly string[]) => boolean, signal?: AbortSignal) {
  let replays = 0;
  const stillFails = (kept: readonly Stall[]): Promise<boolean> => {
    replays += 1;
    return Promise.resolve(fails(kept.map(({ id }) => id)));
  };
  const { needed, ...rest } = await shrinkStalls([...background, ofSender], failure, stillFails, signal);
  return { ...rest, needed: needed.map(({ id }) => id), replays };
}

const needs =
  (...needed: readonly string[]) =>
  (ids: readonly string[]) =>
    needed.every((id) => ids.includes(id));

test('a failure that needs no stall takes two replays', async () => {
  expect(await shrink(needs())).toEqual({ needed: [], earlier: 0, isMinimal: true, replays: 2 });
});

test('a stall of the failing goroutine is tried first, however short it is', async () => {
  expect(await shrink(needs('sender'))).toEqual({
    needed: ['sender'],
    earlier: 0,
    isMinimal: true,
    replays: 3,
  });
});

test('a stall on another node is found too', async () => {
  expect(await shrink(needs('sender', 's903'))).toMatchObject({
    needed: ['sender', 's903'],
    isMinimal: true,
  });
});

test('the earlier stalls stay together if one of them is needed', async () => {
  expect(await shrink(needs('sender', 's5'))).toMatchObject({ needed: ['sender'], earlier: 900 });
  expect(await shrink(needs('s5'))).toMatchObject({ needed: [], earlier: 900 });
});

test('shrinking ends at its limit or at an interrupt, and the result is then not called minimal', async () => {
  expect(await shrink((ids) => ids.length > 1_001)).toMatchObject({ isMinimal: false, replays: replaysMax });
  expect(await shrink(needs('sender'), AbortSignal.abort())).toMatchObject({ isMinimal: false, replays: 0 });
});

import { expect, test } from '@jest/globals';
import { resultOf } from '../../check/testdata/results.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { factsOf } from '../../check/facts/facts.ts';
import { byFormerLimits } from './former-limits.ts';

test.each([
  ['slow chunks', 'mixed', 'liveness', (n: number) => ({ offset: n }), 'inconclusive'],
  ['a transfer that starts again', 'mixed', 'liveness', (n: number) => ({ offset: n % 8 }), 'inconclusive'],
  ['one chunk that is resent', 'mixed', 'liveness', () => ({ offset: 7 }), 'failed'],
  [
    'endless whole snapshots',
    'mixed',
    'liveness',
    (n: number) => ({ offset: n % 5, done: n % 5 === 4 }),
    'failed',
  ],
  ['slow chunks', 'mixed', 'safety', (n: number) => ({ offset: n }), 'failed'],
  ['slow chunks', 'registers', 'liveness', (n: number) => ({ offset: n }), 'failed'],
] as const)('%s, with the workload %s and a failure of %s', (_, workload, concern, chunkOf, outcome) => {
  const plan = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 10, workload });
  const call = {
    type: 'InstallSnapshot',
    term: 1,
    lastIncludedIndex: 9,
    lastIncludedTerm: 1,
    data: 'x',
    done: false,
  } as const;
  const messages = Array.from({ length: 60 }, (__, id): MessageLine => ({
    time: id * 50e6,
    id,
    from: 'n1',
    to: 'n2',
    call: { ...call, ...chunkOf(id) },
  }));
  const failure = resultOf('membership', 'fail', concern);
  expect(byFormerLimits(failure, factsOf({ plan, history: [], messages }))).toMatchObject({ outcome });
});

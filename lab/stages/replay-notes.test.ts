import { expect, test } from '@jest/globals';
import type { Resolution } from '../run/nemesis/nemesis.ts';
import type { Fault } from '../formats/plan/plan.ts';
import { RunBuilder } from '../check/testdata/run-builder.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { replayNotes } from './replay-notes.ts';

const kill: Fault = { kind: 'kill', target: 'leader' };
const resolved = { kind: 'resolved', nodes: ['n1'], rules: [] } as const;

test('lists the steps that differ from the recorded run', () => {
  const pins = new Map<string, Resolution>([
    ['same', resolved],
    ['other', resolved],
    ['gone', resolved],
    ['never', { kind: 'skipped', reason: 'there is no leader' }],
  ]);
  const { history } = new RunBuilder({})
    .step(100, 200, 'same', kill, { nodes: ['n1'] })
    .stage(300, 'other', 'begins', kill, {
      nodes: ['n1'],
      reason: 'n1 led in the recorded run; now n2 leads',
    })
    .stage(310, 'other', 'in-force', kill, { nodes: ['n1'] })
    .stage(400, 'gone', 'skipped', kill, { reason: 'n1 is not running' })
    .stage(500, 'never', 'skipped', kill, { reason: 'it was skipped in the recorded run too' })
    .step(600, 700, 'new', kill, { nodes: ['n3'] })
    .build();
  const notes = replayNotes('store/a', pins, history);
  expect(notes).toEqual([
    expect.stringMatching(/store\/a\D+2\D+3\b/),
    expect.stringMatching(/other.*gone.*new/),
  ]);
  expectGolden(`${notes.join('\n')}\n`, new URL('testdata/replay-notes.golden.txt', import.meta.url));
});

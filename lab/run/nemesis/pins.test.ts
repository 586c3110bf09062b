import { describe, expect, test } from '@jest/globals';
import type { Fault } from '../../formats/plan/plan.ts';
import { cutBetween, RunBuilder } from '../../check/testdata/run-builder.ts';
import type { NemesisView } from './nemesis.ts';
import { viewOf } from './testdata/view.ts';
import { pinnedFault, pinsOf, hasReplayableFaults, resolvePinned } from './pins.ts';

const isolate: Fault = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'hold' };
const kill: Fault = { kind: 'kill', target: 'leader' };
const rules = cutBetween(['n2'], ['n1', 'n3']);
const reason = 'no leader';
const nodes = ['n1', 'n2', 'n3'];
const view = (...running: string[]): NemesisView => viewOf(nodes, { running, spares: ['n4'] });

describe('the pins of a history', () => {
  test('are the targets of each injected step, and the reason for each skipped one', () => {
    const { history } = new RunBuilder({})
      .step(100, 200, 'cut', isolate, { nodes: ['n2'], rules })
      .stage(300, 'late', 'skipped', kill, { reason })
      .stage(400, 'half', 'begins', kill, { nodes: ['n3'] })
      .build();
    const pins = pinsOf(history);
    expect([...pins]).toEqual([
      ['cut', { kind: 'resolved', nodes: ['n2'], rules }],
      ['late', { kind: 'skipped', code: 'skipped-in-recording', reason }],
    ]);
    expect(hasReplayableFaults(pins)).toBe(true);
  });

  test('leave nothing to replay if every step was skipped', () => {
    const { history } = new RunBuilder({}).stage(300, 'late', 'skipped', kill, { reason }).build();
    expect(hasReplayableFaults(pinsOf(history))).toBe(false);
  });
});

describe('a pinned step', () => {
  test('keeps its recorded targets, regardless of the current leader', () => {
    const pin = { kind: 'resolved', nodes: ['n2'], rules } as const;
    expect(resolvePinned(isolate, pin, view('n1', 'n2', 'n3'))).toBe(pin);
  });

  test('is skipped if its node is not running, or if it was skipped in the recorded run', () => {
    const pin = { kind: 'resolved', nodes: ['n2', 'n3'], rules: [] } as const;
    expect(resolvePinned(isolate, pin, view('n1', 'n3'))).toEqual({
      kind: 'skipped',
      code: 'not-running',
      reason: expect.stringMatching(/^n2\b/),
    });
    expect(resolvePinned(isolate, { kind: 'skipped', reason }, view('n1'))).toEqual({
      kind: 'skipped',
      code: 'skipped-in-recording',
      reason: expect.stringContaining(reason),
      isFinal: true,
    });
  });

  test('that changes the membership may target a stopped spare, and targets the recorded leader', () => {
    const replace: Fault = { kind: 'membership', change: 'replace', target: 'leader' };
    const pin = { kind: 'resolved', nodes: ['n2', 'n4'], rules: [] } as const;
    expect(resolvePinned(replace, pin, view(...nodes))).toBe(pin);
    expect(pinnedFault(replace, pin)).toEqual({ ...replace, target: 'n2' });
    expect(pinnedFault(kill, pin)).toBe(kill);
  });
});

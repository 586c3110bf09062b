import { describe, expect, test } from '@jest/globals';
import type { NodeId, ProgressDemand, Status } from '../../formats/history/history.ts';
import { cutBetween, RunBuilder } from '../testdata/run-builder.ts';
import { adviceOf, checksFor, stallsOf } from './stalls.ts';

const nodes = ['n1', 'n2', 'n3'];
const endMs = 70_000;
const every = (ms: number, toMs = endMs) =>
  Array.from({ length: (toMs - 1_000) / ms }, (_, i) => 1_002 + i * ms);
const catchUp: ProgressDemand = { property: 'converges', requests: ['write'], catchesUp: true };

/** A check that begins at 1 s. By default, n1 leads in term 1, and all have applied 50 entries. `null` is no response. */
function checked(
  statusAt?: (node: NodeId, ms: number) => Partial<Status> | null,
  pollMs = 125,
  demand = catchUp,
): RunBuilder {
  const run = new RunBuilder().allUp(0).phase(1, 'faults');
  const record = (ms: number, stage: string) =>
    run.observe(ms, { f: 'progress-check', value: { stage, ...demand } });
  record(1_000, 'begins');
  record(endMs, 'ends');
  for (const ms of [500, ...every(pollMs)])
    for (const node of nodes) {
      const status = statusAt?.(node, ms);
      if (status !== null)
        run.status(ms, node, { role: node === 'n1' ? 'leader' : 'follower', appliedIndex: 50, ...status });
    }
  return run;
}

const written = (run: RunBuilder) => run.write('a', { process: 0, from: 1_010, to: 1_020 });
const lagging = (pollMs?: number) =>
  written(checked((node) => (node === 'n3' ? { appliedIndex: 3 } : {}), pollMs));
const asStore = (run: RunBuilder) =>
  run.observe(0, { f: 'setup', value: { hasAdapter: true, declares: [], checksPauses: true } });

function refused(run: RunBuilder, at = nodes): RunBuilder {
  for (const from of every(1_000))
    for (const [process, node] of at.entries())
      run.write('a', { process, node, from, to: from + 5, outcome: 'fail' });
  return run;
}

function busy(run: RunBuilder, fields = {}): RunBuilder {
  for (const ms of every(1_000)) run.observe(ms, { f: 'processor-wait', value: { ms: 1_000, ...fields } });
  return run;
}

function resultOf(run: RunBuilder, property = catchUp.property): string {
  const [check] = checksFor(run.build(), property);
  return check === undefined
    ? 'not demanded'
    : `${check.outcome} at ${Math.round((check.end?.time ?? 0) / 1e9)} s`;
}

describe('a connected majority', () => {
  test('must serve, if every voter is asked', () => {
    expect(resultOf(written(checked()))).toBe('met at 1 s');
    expect(resultOf(refused(checked()))).toBe('stalled at 6 s');
    expect(resultOf(refused(checked(), ['n1', 'n2']))).toBe('open at 70 s');
  });

  test('is not called silent if its statuses have lost their term', () => {
    const run = refused(checked((_, ms) => (ms < 1_500 ? {} : null)));
    for (const ms of every(125).filter((at) => at >= 1_500))
      for (const id of nodes) {
        const status = { id, role: 'follower', leader: null, features: [] };
        run.observe(ms, { f: 'partial-status', node: id, value: { life: 1, asked: (ms - 1) * 1e6, status } });
      }
    const [stall] = stallsOf(run.build(), catchUp.property);
    expect(stall?.evidence.details?.slice(-3)).toEqual(
      nodes.map((id) => expect.stringMatching(`^${id}: follower`)),
    );
  });

  test('owes nothing once a fault affects it', () => {
    const paused = refused(checked()).step(
      3_000,
      9_000,
      's',
      { kind: 'pause', target: 'n2' },
      { nodes: ['n2'] },
    );
    expect(resultOf(paused)).toBe('void at 3 s');
  });

  test.each([
    [{ checksProgress: true, checksPauses: true }, 'stalled at 6 s'],
    [{ checksProgress: true }, 'not demanded'],
  ] as const)('with a paused minority and the setup %j is %s', (value, result) => {
    const run = refused(checked(), ['n1', 'n3']).observe(0, { f: 'setup', value });
    run.step(100, 60_000, 's', { kind: 'pause', target: 'n2' }, { nodes: ['n2'] });
    expect(resultOf(run)).toBe(result);
  });

  test('must also be one of the previous configuration, until a write has followed the change', () => {
    const fault = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'close' } as const;
    const run = refused(checked())
      .change(100, 200, { from: nodes, to: ['n1'] })
      .step(400, 80_000, 's', fault, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2', 'n3']) });
    expect(resultOf(run)).toBe('not demanded');
    expect(resultOf(run.write('b', { process: 9, from: 250, to: 260 }))).toBe('stalled at 6 s');
  });
});

describe('a node that lags', () => {
  test('fails as a voter and as a learner, but not after its removal', () => {
    const change = (learners: NodeId[]) =>
      lagging().change(100, 200, { from: nodes, to: ['n1', 'n2'], learners });
    expect(resultOf(lagging())).toBe('stalled at 6 s');
    expect(stallsOf(change(['n3']).build(), 'converges')).toMatchObject([
      { verdict: 'fail', evidence: { summary: expect.stringContaining('n3 stayed behind index 50') } },
    ]);
    expect(resultOf(change([]))).toBe('met at 1 s');
  });

  test('has time while its applied index advances', () => {
    const slow = checked((node, ms) => (node === 'n3' ? { appliedIndex: Math.floor(ms / 1_000) } : {}));
    expect(resultOf(written(slow))).toBe('met at 50 s');
  });

  test.each([
    ['its leader searches its log', (n: number) => ({ response: 'rejects', index: 50 - n }), 25],
    ['a snapshot arrives', (n: number) => ({ response: 'accepts', index: 50, offset: n }), 25],
    [
      'a snapshot gets further than before',
      (n: number) => ({ response: 'accepts', index: 50, offset: n % 3 }),
      8,
    ],
  ])('has time while %s', (_, step, second) => {
    const run = lagging();
    for (const [n, ms] of every(1_000, 21_000).entries())
      run.observe(ms, { f: 'replication', node: 'n3', value: { leader: 'n1', ...step(n) } });
    expect(resultOf(run)).toBe(`stalled at ${second} s`);
  });

  test('has time for a search that no captured message would show', () => {
    const run = written(checked((node) => ({ appliedIndex: node === 'n3' ? 0 : 300 })));
    expect(resultOf(run)).toBe('stalled at 31 s');
    run.observe(1_250, { f: 'progress-check', value: { stage: 'waits', ...catchUp, seesMessages: true } });
    expect(resultOf(run)).toBe('stalled at 6 s');
  });

  test('is not excused by the entries that the others append', () => {
    expect(
      resultOf(written(checked((node, ms) => (node === 'n3' ? { appliedIndex: 3 } : { commitIndex: ms })))),
    ).toBe('stalled at 6 s');
  });
});

test('a store has 20 s, and a minute if it shows no status', () => {
  expect(resultOf(asStore(lagging()))).toBe('stalled at 21 s');
  expect(resultOf(asStore(refused(checked(() => ({ role: 'idle', appliedIndex: undefined })))))).toBe(
    'stalled at 61 s',
  );
});

test('a store without terms must catch up too', () => {
  const run = asStore(written(checked(() => null)));
  for (const ms of every(125, 25_000))
    for (const id of nodes) {
      const status = { id, leader: null, features: [], appliedIndex: id === 'n3' ? 3 : 50 };
      run.observe(ms, { f: 'partial-status', node: id, value: { life: 1, asked: ms * 1e6, status } });
    }
  expect(resultOf(run)).toBe('stalled at 21 s');
});

describe('on a busy machine', () => {
  const hanging = () =>
    written(checked((node, ms) => (node !== 'n3' ? {} : ms > 500 ? null : { appliedIndex: 3 })));

  test('a stall counts if the nodes respond promptly', () => {
    expect(resultOf(busy(lagging()))).toBe('stalled at 6 s');
  });

  test('late responses leave it undecided, unless the nodes cause the load', () => {
    expect(stallsOf(busy(lagging(500)).build(), 'converges')).toMatchObject([
      { verdict: 'undecided', evidence: { overloaded: true } },
    ]);
    expect(resultOf(busy(lagging(500), { nodesCpuMs: 1_500 }))).toMatch(/^stalled/);
  });

  test('a silent node gets three times as long, and is never blamed under an extreme load', () => {
    expect(resultOf(hanging())).toBe('stalled at 6 s');
    expect(resultOf(busy(hanging()))).toBe('stalled at 18 s');
    expect(resultOf(busy(hanging(), { loadPerCore: 20 }))).toBe('open at 70 s');
  });
});

test('the entries of failed attempts do not prolong the wait for a membership change', () => {
  const demand: ProgressDemand = { property: 'converges', requests: ['write', 'change'] };
  const run = written(checked((_, ms) => ({ appliedIndex: 50 + Math.floor(ms / 2_000) }), 125, demand));
  for (const ms of every(5_000))
    run.change(ms + 500, ms + 600, { from: nodes, to: ['n1', 'n2'], outcome: 'fail' });
  expect(resultOf(run)).toBe('stalled at 32 s');
});

describe('under a partial partition', () => {
  const demand: ProgressDemand = { property: 'available', requests: ['write'], isRequested: true };
  const fault = { kind: 'partition', shape: 'bridge', target: 'all', cut: 'close' } as const;
  const bridged = (run: RunBuilder, rules = cutBetween(['n1'], ['n3'])) =>
    run.step(400, 80_000, 's', fault, { nodes: [], rules });
  const declared = (run: RunBuilder) =>
    run.observe(0, {
      f: 'setup',
      value: { hasAdapter: true, declares: [], checksPauses: true, survivesPartialPartitions: true },
    });
  const leaderless = (termAt: (ms: number) => number = () => 1, at = nodes) =>
    refused(
      checked((_, ms) => (ms > 500 ? { role: 'candidate', term: termAt(ms) } : {}), 125, demand),
      at,
    );

  test.each([
    ['pre-votes', () => 1],
    ['elections', (ms: number) => Math.floor(ms / 400)],
  ])('endless %s fail a store that claims to survive it, and are advice otherwise', (_, termAt) => {
    const run = bridged(leaderless(termAt));
    expect(resultOf(run, 'available')).toBe('advice at 6 s');
    expect([stallsOf(run.build(), 'available').length, adviceOf(run.build()).length]).toEqual([0, 1]);
    expect(resultOf(declared(run), 'available')).toBe('stalled at 21 s');
    expect([stallsOf(run.build(), 'available').length, adviceOf(run.build()).length]).toEqual([1, 0]);
  });

  test('any voter may be the one that serves, and unfinished advice is nothing', () => {
    const run = bridged(leaderless(undefined, ['n1', 'n2']));
    expect([...stallsOf(run.build(), 'available'), ...adviceOf(run.build())]).toEqual([]);
    expect(resultOf(declared(run), 'available')).toBe('open at 70 s');
  });

  test('a leader serves, whatever the term of a voter that cannot reach it', () => {
    const campaigns = (node: NodeId, ms: number): Partial<Status> =>
      node === 'n3' ? { role: 'candidate', term: Math.floor(ms / 400) } : {};
    const run = written(checked(campaigns, 125, { ...demand, requests: ['write', 'read'] }));
    run.read('a', { process: 0, from: 2_010, to: 2_020 });
    expect(resultOf(declared(bridged(run)), 'available')).toBe('met at 2 s');
  });

  test('no member has to catch up', () => {
    expect(resultOf(declared(bridged(lagging())))).toBe('not demanded');
  });

  test('a one-way cut or a held connection demands nothing', () => {
    const both = cutBetween(['n1'], ['n3']);
    const held = both.map(({ flow }) => ({ flow, effect: { kind: 'held-connection', all: true } as const }));
    for (const rules of [both.slice(1), held])
      expect(resultOf(declared(bridged(leaderless(), rules)), 'available')).toBe('not demanded');
  });
});

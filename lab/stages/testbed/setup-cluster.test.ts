import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, jest, test } from '@jest/globals';
import { AdapterEndpoint } from '../../adapters/adapter-endpoint.ts';
import type { Adapter } from '../../adapters/adapter.ts';
import type { Endpoint } from '../../adapters/endpoint.ts';
import type { Cluster, ClusterOptions, NodeExit } from '../../cluster/cluster.ts';
import type { ApiCheck } from '../../conformance/api/check.ts';
import { nodesStart } from '../../conformance/api/checks/start.ts';
import { holds } from '../../conformance/api/expectations.ts';
import { SkipError } from '../../conformance/api/mismatch.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { formationMsOf } from '../adapter-check/setup-record.ts';
import { isAdapterChecked, withAdapterCheck } from '../adapter-check/with-adapter-check.ts';
import { StallDetector } from '../../support/load-meter.ts';
import type { StageContext } from '../stage.ts';
import { runOnRealNodes } from '../../conformance/api/cluster-fixture.ts';
import { ensureChangesChecked, setupClusterOptions } from './setup-cluster.ts';
import { raftGuarantees } from '../../formats/history/guarantees.ts';

const out = await mkdtemp(join(tmpdir(), 'raft-lab-setup-'));
afterAll(() => rm(out, { recursive: true }));
const context: StageContext = { out, signal: new AbortController().signal };

/**
 * A store in memory, whose clock advances only by starts and sleeps.
 * @param onChange returns whether a membership change succeeds
 * @param isBusy whether some process always waits for a CPU
 */
function fakeStore(onChange: (exit: (exit: NodeExit) => void) => boolean = () => true, isBusy = false) {
  const counts = { clusters: 0, operationChecks: 0, changes: 0 };
  const data = new Map<string, string>();
  const adapter: Adapter = {
    launch: () => ({}),
    read: (_, key) => Promise.resolve(data.get(key) ?? null),
    write(_, key, value) {
      if (value === 'new-2') counts.operationChecks += 1;
      return Promise.resolve(void data.set(key, value));
    },
    members: { remove: () => Promise.resolve() },
  };
  const port = { origin: 'http://unused', send: () => Promise.reject(new Error('unused')) };
  function create({ nodes }: ClusterOptions): Promise<Partial<Cluster>> {
    counts.clusters += 1;
    let nowMs = 0;
    const listeners: ((exit: NodeExit) => void)[] = [];
    const send: (id: string) => Endpoint['send'] = (id) => (request) => {
      if (request.path === '/status') return Promise.resolve({ status: 200, headers: {}, body: '{}' });
      if (request.path !== '/membership')
        return new AdapterEndpoint(adapter, {
          id,
          token: '',
          client: port,
          peer: port,
          joins: undefined,
        }).send(request);
      counts.changes += 1;
      const isOk = onChange((exit) => listeners.forEach((listener) => listener(exit)));
      return Promise.resolve({ status: isOk ? 200 : 500, headers: {}, body: '{"title":"no quorum"}' });
    };
    return Promise.resolve({
      nodes,
      hasAdapter: true,
      guarantees: raftGuarantees,
      clock: { nowNs: () => nowMs * 1e6, sleep: () => Promise.resolve(void (nowMs += 10_000)) },
      processorWaitMs: () => (isBusy ? nowMs : 0),
      links: {
        impose: () => Promise.resolve(),
        lift: () => Promise.resolve(),
      } as unknown as Cluster['links'],
      start: () => Promise.resolve(void (nowMs += 1_000)),
      kill: () => Promise.resolve(),
      onExit: (listener) => void listeners.push(listener),
      output: () => Promise.resolve(''),
      endpoint: (id) => ({ send: send(id) }),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    });
  }
  const node = { spec: { adapter, program: { kind: 'command' }, env: {} }, create } as unknown as BuiltNode;
  return { node, counts };
}

const examine = (node: BuiltNode, checksChanges: boolean, more: Partial<StageContext> = {}) =>
  runOnRealNodes(node, { ...context, ...more }, { checks: [nodesStart], checksChanges });

/** Forms the cluster of a run that changes the membership, and returns the exits that the run sees. */
async function formRun(node: BuiltNode, size = 3): Promise<NodeExit[]> {
  const usual = await setupClusterOptions(node, context, join(out, 'run', 'nodes'), true);
  const options = { ...usual, voters: usual.voters.slice(0, size) };
  await using cluster = await withAdapterCheck(node, context.signal, 'changes').create(options);
  const exits: NodeExit[] = [];
  cluster.onExit((exit) => exits.push(exit));
  await Promise.all(options.voters.map((voter) => cluster.start(voter)));
  return exits;
}

test("the API stage's cluster serves all checks, and later clusters only form", async () => {
  const { node, counts } = fakeStore();
  expect([await isAdapterChecked(node, 'operations'), formationMsOf(node)]).toEqual([false, undefined]);
  const { results } = await examine(node, true);
  expect(results).toMatchObject([{ outcome: 'passed', examined: { starts: 3 } }]);
  expect([await isAdapterChecked(node, 'changes'), formationMsOf(node)]).toEqual([true, 3_000]);
  await ensureChangesChecked(node, context);
  await formRun(node);
  expect(counts).toEqual({ clusters: 2, operationChecks: 1, changes: 2 });
});

test('the API stage leaves the changes alone unless a later stage needs them', async () => {
  const { node, counts } = fakeStore();
  await examine(node, false);
  expect([counts.changes, await isAdapterChecked(node, 'changes')]).toEqual([0, false]);
  await formRun(node);
  await formRun(node);
  expect(counts).toEqual({ clusters: 4, operationChecks: 1, changes: 2 });
});

test('a cluster of one node does not count as the check of a larger one', async () => {
  const { node, counts } = fakeStore();
  await formRun(node, 1);
  await formRun(node);
  expect(counts).toEqual({ clusters: 3, operationChecks: 2, changes: 2 });
});

const checkers = [
  ['api', (node: BuiltNode, more: Partial<StageContext>) => examine(node, true, more)],
  [
    'adapter-check',
    (node: BuiltNode, more: Partial<StageContext>) => ensureChangesChecked(node, { ...context, ...more }),
  ],
] as const;

test.each(checkers)(
  'a failing change is shown, and is a set-up error on the first cluster (%s)',
  async (folder, check) => {
    const { node, counts } = fakeStore(() => false);
    const shown: string[] = [];
    await expect(check(node, { onProgress: (text) => shown.push(text) })).rejects.toMatchObject({
      problem: 'add',
      message: expect.stringContaining(join(out, folder, 'nodes')),
    });
    expect(shown).toContainEqual(expect.stringMatching(/20 of 60 s.*n4.*no quorum/));
    expect([counts.clusters, await isAdapterChecked(node, 'changes')]).toEqual([1, false]);
  },
);

test.each(checkers)('an interrupted check of changes names its logs (%s)', async (folder, check) => {
  const stop = new AbortController();
  const { node } = fakeStore(() => {
    stop.abort();
    return false;
  });
  await expect(check(node, { signal: stop.signal })).rejects.toMatchObject({
    code: 'interrupted',
    message: expect.stringContaining(join(out, folder, 'nodes')),
  });
});

test('a crash during the check of changes reaches the next run', async () => {
  const { node, counts } = fakeStore((exit) => {
    exit({ node: 'n2', code: null, signal: 'SIGABRT', output: '' });
    return false;
  });
  await examine(node, true);
  expect(await formRun(node)).toMatchObject([{ node: 'n2', signal: 'SIGABRT' }]);
  expect(counts.clusters).toBe(2);
});

test.each([
  ['no-evidence', 1],
  ['earlier-failure', 2],
] as const)(
  'on a busy machine, a slow check that is skipped for %s takes %i clusters',
  async (cause, clusters) => {
    const { node, counts } = fakeStore(undefined, true);
    const slow: ApiCheck = {
      ...nodesStart,
      name: 'slow-check',
      run({ cluster }): Promise<void> {
        void cluster.clock.sleep(10_000);
        return Promise.reject(new SkipError(cause, 'it took long'));
      },
    };
    const shown: string[] = [];
    await runOnRealNodes(node, { ...context, onProgress: (text) => shown.push(text) }, { checks: [slow] });
    expect(counts.clusters).toBe(clusters);
    expect(shown.some((text) => /again.*slow-check/.test(text))).toBe(clusters > 1);
  },
);

test('a check that the lab stalls in twice is inconclusive, and so are the later ones', async () => {
  const { node, counts } = fakeStore();
  const stalling: ApiCheck = {
    ...nodesStart,
    name: 'stalling',
    run({ cluster }): Promise<void> {
      void cluster.clock.sleep(10_000);
      return Promise.reject(new SkipError('earlier-failure', 'it took long'));
    },
  };
  let stalledMs = 0;
  using _ = jest
    .spyOn(StallDetector.prototype, 'stalledMs', 'get')
    .mockImplementation(() => (stalledMs += 1e6));
  const { results } = await runOnRealNodes(node, context, {
    checks: [nodesStart, stalling, { ...nodesStart }],
  });
  const overloaded = { outcome: 'inconclusive', cause: 'overload' };
  expect([counts.clusters, results]).toMatchObject([2, [{ outcome: 'passed' }, overloaded, overloaded]]);
});

test.each([true, false])(
  'on a busy machine, wrong data after a long wait is not checked again (stopsAtFailure: %s)',
  async (stopsAtFailure) => {
    const { node, counts } = fakeStore(undefined, true);
    const lost: ApiCheck = {
      ...nodesStart,
      name: 'lost-check',
      run({ cluster }): Promise<void> {
        void cluster.clock.sleep(10_000);
        const request = { method: 'GET', path: '/registers/x', timeoutMs: 1 } as const;
        const response = { status: 200, headers: {}, body: '{"value":null}' };
        const exchange = { node: 'n1', request, outcome: { kind: 'answer', answer: response } } as const;
        return new Promise(() => holds('one')(exchange));
      },
    };
    const { results } = await runOnRealNodes(node, { ...context, stopsAtFailure }, { checks: [lost] });
    expect([counts.clusters, results]).toMatchObject([1, [{ outcome: 'failed' }]]);
  },
);

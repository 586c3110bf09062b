import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, test } from '@jest/globals';
import { NodeStartError } from '../../cluster/cluster.ts';
import { catalogue } from './catalogue.ts';
import type { ApiCheck } from './check.ts';
import { connectionChecks } from './checks/connections.ts';
import { followerChecks } from './checks/followers.ts';
import { runOnCluster } from './shared-cluster.ts';
import type { ApiResult } from './api-result.ts';
import { plantedFaults, problem, refusing } from './testdata/faults.ts';
import { FaultyCluster } from './testdata/faulty-cluster.ts';
import { allowedVariants } from './testdata/allowed-variants.ts';
import { raftGuarantees } from '../../formats/history/guarantees.ts';
import { screenOf } from '../../stages/findings.ts';
import { concludedApi, exitCodeOfApi } from '../testdata/concluded.ts';

async function resultsOf(...args: Parameters<typeof runOnCluster>): Promise<readonly ApiResult[]> {
  return (await runOnCluster(...args)).results;
}

/**
 * The checks that are skipped in these tests. The connection checks need sockets, which the simulator does
 * not have. `refusal-names-the-leader` needs a follower to reject a write, but the reference node forwards
 * writes to the leader instead.
 */
const notApplicable = [...connectionChecks.map(({ name }) => name), 'refusal-names-the-leader'];
const isApplicable = ({ name }: ApiResult): boolean => !notApplicable.includes(name);
const isUntried = (result: ApiResult) => result.outcome === 'skipped' || result.outcome === 'inconclusive';
const passedIn = (results: readonly ApiResult[]): string[] =>
  results.flatMap(({ outcome, name }) => (outcome === 'passed' ? name : []));

describe('the API checks pass a node that', () => {
  test.each(Object.entries({ 'is the reference node': {}, ...allowedVariants }))(
    '%s',
    async (_name, variant) => {
      await using cluster = new FaultyCluster(variant);
      const results = await resultsOf(cluster);
      expect(results.filter(isApplicable).filter(({ outcome }) => outcome !== 'passed')).toEqual([]);
      expect(results.map(({ name }) => name)).toEqual(catalogue.map(({ name }) => name));
      expect(exitCodeOfApi(results)).toBe(0);
    },
  );
});

test('a lost write is shown with the kill and the restart between its requests', async () => {
  await using cluster = new FaultyCluster({ mutant: 'forgets-log' });
  const checks = catalogue.filter(({ name }) => name === 'kill-keeps-data');
  const events = screenOf(concludedApi(await resultsOf(cluster, { checks })))?.steps?.map(({ text }) => text);
  expect(events?.join('\n')).toMatch(/PUT[^]*kills n1, n2, n3[^]*restarts n1, n2, n3[^]*GET \/registers/);
});

/** Simulated nodes have no sockets, so the connection checks run against a plain HTTP server. */
const connections: readonly (readonly [name: string, change: (server: Server) => void, fails: string[]])[] = [
  ['kept alive', () => undefined, []],
  ['closed after each response', (server) => (server.maxRequestsPerSocket = 1), ['keep-alive']],
  ['limited to 100', (server) => (server.maxConnections = 100), ['many-connections']],
];

describe('connection checks, when connections are', () => {
  test.each(connections)('%s', async (_name, change, fails) => {
    const server = createServer((_request, response) => response.end('{}'));
    // On a busy machine, the first connections would be closed as idle before the last ones are open.
    server.keepAliveTimeout = 0;
    using cleanup = new DisposableStack();
    cleanup.defer(() => server.close().closeAllConnections());
    change(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    // Virtual time keeps advancing while the real server responds, so the timeouts must be long.
    const limits = { callMs: 60_000, checkMs: Infinity };
    await using cluster = new FaultyCluster({ origin: `http://127.0.0.1:${port}` });
    const results = await resultsOf(cluster, { checks: connectionChecks, limits });
    expect(results.filter(({ outcome }) => outcome !== 'passed').map(({ name }) => name)).toEqual(fails);
  });
});

describe('planted faults', () => {
  test.each(Object.entries(plantedFaults))(
    'detects a node that %s',
    async (_name, { fails, hint, ...fault }) => {
      await using cluster = new FaultyCluster(fault);
      const results = await resultsOf(cluster);
      const failed = results.filter((result) => result.outcome === 'failed');
      expect(failed.map(({ name }) => name)).toEqual(fails);
      if (hint !== undefined) expect(failed.map((result) => result.hint)).toEqual(fails.map(() => hint));
      expect(results.map(({ name }) => name)).toEqual(catalogue.map(({ name }) => name));
      expect(exitCodeOfApi(results)).toBe(1);
    },
  );

  test('every check detects at least one planted fault', () => {
    const found = new Set([
      ...Object.values(plantedFaults).flatMap(({ fails }) => fails),
      ...connections.flatMap(([, , fails]) => fails),
    ]);
    expect(catalogue.map(({ name }) => name).filter((name) => !found.has(name))).toEqual([]);
  });
});

describe('no check passes without evidence:', () => {
  test('a node that never starts passes none', async () => {
    await using cluster = new FaultyCluster({
      start: (node) => new NodeStartError(node, 'exited', 'n1 exited', ''),
    });
    expect(passedIn(await resultsOf(cluster))).toEqual([]);
  });

  test('a node that serves only /status passes no register or error check', async () => {
    await using cluster = new FaultyCluster({
      reply: (request, forward) =>
        request.path === '/status' ? forward() : { status: 500, headers: {}, body: '' },
    });
    expect(passedIn(await resultsOf(cluster)).filter((name) => !name.includes('status'))).toEqual([
      ...['starts', 'one-leader', 'sigterm-ends-it', 'calls-are-answered', 'content-type-of-answers'],
    ]);
  });

  test('followers that only respond with "maybe" pass no follower check', async () => {
    await using cluster: FaultyCluster = new FaultyCluster({
      reply: (request, forward, node) =>
        request.path === '/status' || node === cluster.leader
          ? forward()
          : problem('maybe', 'unknown outcome'),
    });
    const results = await resultsOf(cluster, { checks: followerChecks });
    expect(results).toMatchObject(
      followerChecks.map(() => ({ cause: 'no-evidence', remedy: expect.any(String) })),
    );
  });

  test('the leader name is checked only if a follower responds with not-leader', async () => {
    const checks = followerChecks.filter(({ name }) => name === 'refusal-names-the-leader');
    await using forwards = new FaultyCluster();
    expect(await resultsOf(forwards, { checks })).toMatchObject([
      { outcome: 'skipped', cause: 'no-evidence' },
    ]);
    await using refuses = new FaultyCluster({
      reply: refusing((_, leader) => problem('not-leader', '', { leader })),
    });
    expect(await resultsOf(refuses, { checks })).toMatchObject([
      { outcome: 'passed', examined: { refusals: 2 } },
    ]);
  });
});

describe('an examination', () => {
  test('continues after an error in the lab, and reports that error', async () => {
    await using cluster = new FaultyCluster();
    const message = 'the Docker engine is unreachable';
    cluster.stop = () => Promise.reject(new Error(message));
    const results = await resultsOf(cluster);
    const skipped = results.filter(isApplicable).filter(isUntried);
    expect(skipped).toMatchObject([
      { name: 'sigterm-ends-it', cause: 'lab', reason: expect.stringContaining(message) },
      { name: 'restart-keeps-data', cause: 'lab' },
    ]);
    expect(exitCodeOfApi(results)).toBe(4);
  });

  test('throws if the lab cannot start the nodes', async () => {
    await using cluster = new FaultyCluster();
    const error = new Error('no port is free');
    cluster.start = () => Promise.reject(error);
    await expect(resultsOf(cluster)).rejects.toBe(error);
  });

  test('stops early if requests keep timing out', async () => {
    await using cluster: FaultyCluster = new FaultyCluster({
      reply: (request, forward) => (request.path === '/status' ? forward() : cluster.silence(request)),
    });
    const results = await resultsOf(cluster);
    const skipped = results.filter(isUntried);
    expect(skipped.findLast(({ cause }) => cause !== 'no-evidence')).toMatchObject({
      cause: 'earlier-failure',
      // The reason must state how many requests timed out (twenty-odd), and the timeout (5 s).
      reason: expect.stringMatching(/^2\d\b.*\b5 s\b/),
    });
    expect(exitCodeOfApi(results)).toBe(1);
    expect(cluster.clock.nowNs() / 1e9).toBeLessThan(180);
  });

  test('skips the checks of features that the node does not list', async () => {
    await using cluster = new FaultyCluster({
      reply: async (request, forward) => {
        const response = await forward();
        if (request.path !== '/status' || request.method !== 'GET') return response;
        const { id, role, term, leader } = JSON.parse(response.body) as Record<string, unknown>;
        return { ...response, body: JSON.stringify({ id, role, term, leader, features: [] }) };
      },
    });
    const results = await resultsOf(cluster);
    expect(results.filter(({ outcome }) => outcome === 'failed')).toEqual([]);
    const skipped = results.filter(isApplicable).filter(isUntried);
    expect(new Set(skipped.map(({ cause }) => cause))).toEqual(new Set(['feature', 'unreported']));
    expect(skipped.map(({ name }) => name)).toEqual(
      [
        'status-log-places',
        'status-applied-hash',
        'status-counters',
        ...catalogue.filter(({ feature }) => feature !== undefined).map(({ name }) => name),
      ].sort(byCatalogue),
    );
    expect(exitCodeOfApi(results)).toBe(0);
  });

  test('can be interrupted', async () => {
    await using cluster = new FaultyCluster();
    const interrupt = new AbortController();
    const onResult = ({ name }: ApiResult): void => {
      if (name === catalogue[2]?.name) interrupt.abort();
    };
    const results = await resultsOf(cluster, { signal: interrupt.signal, onResult });
    expect(results.map(({ outcome }) => outcome)).toEqual(['passed', 'passed', 'passed']);
  });

  test('an interrupt ends the running check, and does not blame the killed nodes', async () => {
    await using cluster = new FaultyCluster();
    const interrupt = new AbortController();
    let polls = 0;
    const waiting: ApiCheck = {
      name: 'waits',
      says: '',
      section: 'status',
      hint: '',
      async run(nodes) {
        await nodes.eventually(60_000, async () => {
          polls += 1;
          interrupt.abort();
          await nodes.statuses();
          return false;
        });
      },
    };
    expect(await resultsOf(cluster, { checks: [waiting], signal: interrupt.signal })).toEqual([]);
    expect({ polls, running: cluster.running.size }).toEqual({ polls: 1, running: 0 });
  });
});

function byCatalogue(a: string, b: string): number {
  const position = (name: string): number => catalogue.findIndex((check) => check.name === name);
  return position(a) - position(b);
}

test("a store's commit index may be ahead of its log", async () => {
  await using cluster = new FaultyCluster(plantedFaults['reports a commitIndex beyond its log']);
  const checks = catalogue.filter(({ name }) => ['starts', 'status-log-places'].includes(name));
  const results = await resultsOf(Object.assign(cluster, { hasAdapter: true, guarantees: raftGuarantees }), {
    checks,
  });
  expect(results.at(-1)).toMatchObject({
    name: 'status-log-places',
    outcome: 'skipped',
    cause: 'no-evidence',
  });
});

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, test } from '@jest/globals';
import { NodeStartError } from '../../cluster/cluster.ts';
import { catalogue } from './catalogue.ts';
import { connectionChecks } from './checks/connections.ts';
import { followerChecks } from './checks/followers.ts';
import { examine, type ExamineOptions } from './examine.ts';
import { exitCodeOf, type CheckFinding } from './finding.ts';
import { plantedFaults, problem, refusing } from './testdata/faults.ts';
import { FaultyCluster } from './testdata/faulty-cluster.ts';
import { liberties } from './testdata/liberties.ts';

async function findingsOf(cluster: FaultyCluster, options?: ExamineOptions): Promise<CheckFinding[]> {
  const findings: CheckFinding[] = [];
  for await (const finding of examine(cluster, options)) findings.push(finding);
  return findings;
}

/** The simulator has no network, and the reference node forwards writes instead of refusing them. */
const notApplicable = [...connectionChecks.map(({ name }) => name), 'refusal-names-the-leader'];
const isTried = ({ check }: CheckFinding): boolean => !notApplicable.includes(check);
const passedIn = (findings: readonly CheckFinding[]): string[] =>
  findings.flatMap(({ outcome, check }) => (outcome === 'pass' ? check : []));

describe('finds nothing wrong with a node that', () => {
  test.each(Object.entries({ 'is the reference node': {}, ...liberties }))('%s', async (_name, liberty) => {
    await using cluster = new FaultyCluster(liberty);
    const findings = await findingsOf(cluster);
    expect(findings.filter(isTried).filter(({ outcome }) => outcome !== 'pass')).toEqual([]);
    expect(findings.map(({ check }) => check)).toEqual(catalogue.map(({ name }) => name));
    expect(exitCodeOf(findings)).toBe(0);
  });
});

/** A server answers in the place of the nodes, since the simulated ones have no network. */
const connections: readonly (readonly [kept: string, change: (server: Server) => void, fails: string[]])[] = [
  ['kept', () => undefined, []],
  ['closed after each answer', (server) => (server.maxRequestsPerSocket = 1), ['keep-alive']],
  ['a hundred at most', (server) => (server.maxConnections = 100), ['many-connections']],
];

describe('connections that are', () => {
  test.each(connections)('%s', async (_kept, change, fails) => {
    const server = createServer((_request, response) => response.end('{}'));
    using cleanup = new DisposableStack();
    cleanup.defer(() => server.close().closeAllConnections());
    change(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    // The clock of the simulated nodes hurries on while the server answers.
    const limits = { callMs: 60_000, checkMs: Infinity };
    await using cluster = new FaultyCluster({ origin: `http://127.0.0.1:${port}` });
    const findings = await findingsOf(cluster, { checks: connectionChecks, limits });
    expect(findings.filter(({ outcome }) => outcome !== 'pass').map(({ check }) => check)).toEqual(fails);
  });
});

describe('a node that', () => {
  test.each(Object.entries(plantedFaults))('%s is found out', async (_name, { fails, hint, ...fault }) => {
    await using cluster = new FaultyCluster(fault);
    const findings = await findingsOf(cluster);
    const failed = findings.filter((finding) => finding.outcome === 'fail');
    expect(failed.map(({ check }) => check)).toEqual(fails);
    if (hint !== undefined) expect(failed.map((finding) => finding.hint)).toEqual(fails.map(() => hint));
    expect(findings.map(({ check }) => check)).toEqual(catalogue.map(({ name }) => name));
    expect(exitCodeOf(findings)).toBe(1);
  });

  test('every check has a fault that it finds', () => {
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
      start: (node) => new NodeStartError(node, 'exited', 'it ended', ''),
    });
    expect(passedIn(await findingsOf(cluster))).toEqual([]);
  });

  test('a node that serves only /status passes no check of its errors', async () => {
    await using cluster = new FaultyCluster({
      reply: (request, obeyed) =>
        request.path === '/status' ? obeyed() : { status: 500, headers: {}, body: '' },
    });
    expect(passedIn(await findingsOf(cluster)).filter((name) => !name.includes('status'))).toEqual([
      ...['starts', 'one-leader', 'sigterm-ends-it', 'calls-are-answered', 'content-type-of-answers'],
    ]);
  });

  test('followers that only say "maybe" pass no check of followers', async () => {
    await using cluster: FaultyCluster = new FaultyCluster({
      reply: (request, obeyed, node) =>
        request.path === '/status' || node === cluster.leader ? obeyed() : problem('maybe', 'who knows'),
    });
    const findings = await findingsOf(cluster, { checks: followerChecks });
    expect(findings).toMatchObject(
      followerChecks.map(() => ({ cause: 'no-evidence', remedy: expect.any(String) })),
    );
  });

  test('the name in a refusal is checked only if there is a refusal', async () => {
    const checks = followerChecks.filter(({ name }) => name === 'refusal-names-the-leader');
    await using forwards = new FaultyCluster();
    expect(await findingsOf(forwards, { checks })).toMatchObject([
      { outcome: 'not-tried', cause: 'no-evidence' },
    ]);
    await using refuses = new FaultyCluster({
      reply: refusing((_, leader) => problem('not-leader', '', { leader })),
    });
    expect(await findingsOf(refuses, { checks })).toMatchObject([
      { outcome: 'pass', examined: { refusals: 2 } },
    ]);
  });
});

describe('an examination', () => {
  test('goes on when the lab fails, and says so', async () => {
    await using cluster = new FaultyCluster();
    const message = 'the Docker engine is unreachable';
    cluster.stop = () => Promise.reject(new Error(message));
    const findings = await findingsOf(cluster);
    const notTried = findings.filter(isTried).filter(({ outcome }) => outcome === 'not-tried');
    expect(notTried).toMatchObject([
      { check: 'sigterm-ends-it', cause: 'lab', reason: expect.stringContaining(message) },
      { check: 'restart-keeps-data', cause: 'lab' },
    ]);
    expect(exitCodeOf(findings)).toBe(4);
  });

  test('has nothing to say when the lab cannot start the nodes', async () => {
    await using cluster = new FaultyCluster();
    const error = new Error('no port is free');
    cluster.start = () => Promise.reject(error);
    await expect(findingsOf(cluster)).rejects.toBe(error);
  });

  test('ends soon if a node lets calls wait', async () => {
    await using cluster: FaultyCluster = new FaultyCluster({
      reply: (request, obeyed) => (request.path === '/status' ? obeyed() : cluster.silence(request)),
    });
    const findings = await findingsOf(cluster);
    const notTried = findings.flatMap((one) => (one.outcome === 'not-tried' ? [one] : []));
    expect(notTried.findLast(({ cause }) => cause !== 'no-evidence')).toMatchObject({
      cause: 'earlier-failure',
      // The number of timeouts, and the duration of each.
      reason: expect.stringMatching(/^2\d\b.*\b5 s\b/),
    });
    expect(exitCodeOf(findings)).toBe(1);
    expect(cluster.clock.nowNs() / 1e9).toBeLessThan(180);
  });

  test('leaves out features that the node does not list', async () => {
    await using cluster = new FaultyCluster({
      reply: async (request, obeyed) => {
        const answer = await obeyed();
        if (request.path !== '/status' || request.method !== 'GET') return answer;
        const { id, role, term, leader } = JSON.parse(answer.body) as Record<string, unknown>;
        return { ...answer, body: JSON.stringify({ id, role, term, leader, features: [] }) };
      },
    });
    const findings = await findingsOf(cluster);
    expect(findings.filter(({ outcome }) => outcome === 'fail')).toEqual([]);
    const untried = findings.filter(isTried).filter((finding) => finding.outcome === 'not-tried');
    expect(new Set(untried.map(({ cause }) => cause))).toEqual(new Set(['feature', 'unreported']));
    expect(untried.map(({ check }) => check)).toEqual(
      [
        'status-log-places',
        'status-applied-hash',
        'status-counters',
        ...catalogue.filter(({ feature }) => feature !== undefined).map(({ name }) => name),
      ].sort(byCatalogue),
    );
    expect(exitCodeOf(findings)).toBe(0);
  });

  test('can be interrupted', async () => {
    await using cluster = new FaultyCluster();
    const interrupt = new AbortController();
    const findings: CheckFinding[] = [];
    for await (const finding of examine(cluster, { signal: interrupt.signal })) {
      findings.push(finding);
      if (findings.length === 3) interrupt.abort();
    }
    expect(findings.slice(0, 3).map(({ outcome }) => outcome)).toEqual(['pass', 'pass', 'pass']);
    expect(new Set(findings.slice(3).map(({ outcome }) => outcome))).toEqual(new Set(['not-tried']));
    expect(findings).toHaveLength(catalogue.length);
  });
});

function byCatalogue(one: string, other: string): number {
  const place = (name: string): number => catalogue.findIndex((check) => check.name === name);
  return place(one) - place(other);
}

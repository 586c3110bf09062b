/** A refusal, a timeout or an election must not fail a check of the stage `api` unless it persists. */
import { expect, test } from '@jest/globals';
import { EndpointError, viaAdapter, type EndpointRequest } from '../../adapters/endpoint.ts';
import { checksNamed } from './catalogue.ts';
import { nodesElectLeader, nodesStart } from './checks/start.ts';
import { SharedCluster } from './shared-cluster.ts';
import { ok, problem, refusing, rewriteResponses, status } from './testdata/faults.ts';
import { FaultyCluster, type Fault, type Reply } from './testdata/faulty-cluster.ts';
import { raftGuarantees } from '../../formats/history/guarantees.ts';

const store = { hasAdapter: true, guarantees: raftGuarantees };

function runAlone(cluster: FaultyCluster, name: string): ReturnType<SharedCluster['run']> {
  const [check] = checksNamed([name]);
  if (check === undefined) throw new Error(`there is no check ${name}`);
  return new SharedCluster(cluster).run(check);
}

async function outcomeOf(check: string, fault: Fault, isStore = false): Promise<string | undefined> {
  await using cluster = Object.assign(new FaultyCluster(fault), isStore && store);
  return (await runAlone(cluster, check))?.outcome;
}

/** Applies `reply` to the first matching request only. */
function once(matches: (request: EndpointRequest) => boolean, reply: Reply): Fault {
  let isDone = false;
  return {
    reply: (request, forward, ...rest) => {
      if (isDone || !matches(request)) return forward();
      isDone = true;
      return reply(request, forward, ...rest);
    },
  };
}

const isWrite = ({ method, path }: EndpointRequest): boolean =>
  method === 'PUT' && path.startsWith('/registers');

test('a request that times out once is tried again, although the check has written its fixed keys', async () => {
  const timeout = () => Promise.reject(new EndpointError('timeout', 'late'));
  expect(
    await outcomeOf(
      'keys-allowed',
      once(({ path }) => path.endsWith('/constructor'), timeout),
    ),
  ).toBe('passed');
});

test('a write with an unknown outcome may take effect after a later write', async () => {
  let delayed: (() => Promise<unknown>) | undefined;
  const delaying = once(isWrite, (_request, forward) => {
    delayed = forward;
    return problem('maybe', 'unknown');
  });
  const reply: Reply = async (request, forward, ...rest) => {
    const response = await (delaying.reply?.(request, forward, ...rest) ?? forward());
    if (request.body?.includes('two') === true) await delayed?.().then(() => (delayed = undefined));
    return response;
  };
  expect(await outcomeOf('reads-what-was-written', { reply })).toBe('passed');
});

test('a new leader may reject a membership change until it has committed an entry', async () => {
  const isChange = ({ method, path }: EndpointRequest) => method === 'PUT' && path === '/membership';
  const notYet = once(isChange, () => problem('change-in-progress', 'nothing committed'));
  expect(await outcomeOf('membership-in-force', notYet)).toBe('passed');
});

test('a follower may name the previous leader until the new one has contacted it', async () => {
  let refusals = 0;
  const reply = refusing((node, leader) =>
    problem('not-leader', '', { leader: ++refusals === 1 ? node : leader }),
  );
  expect(await outcomeOf('refusal-names-the-leader', { reply })).toBe('passed');
});

test('the target of a transfer may lose a later election', async () => {
  let target: string | undefined;
  const deposed = status(() => ({ role: 'follower', term: 99 }));
  const reply: Reply = async (request, forward, node, cluster) => {
    if (node === target) return deposed(request, forward, node, cluster);
    const response = await forward();
    if (request.path === '/leader') target = cluster.leader;
    return response;
  };
  expect(await outcomeOf('transfer-leads', { reply })).toBe('skipped');
});

/** Responds to each transfer at once, and performs it after a second, except for the first `abandoned`. */
function transfersLater(abandoned: number): Fault {
  let requests = 0;
  return {
    reply: (request, forward, _node, cluster) => {
      if (request.path !== '/leader') return forward();
      if (++requests > abandoned) void cluster.clock.sleep(1_000).then(() => forward());
      return ok({});
    },
  };
}

test.each([
  ['a node', 0, 'passed', false],
  ['a node', 1, 'failed', false],
  ['a store', 0, 'passed', true],
  ['a store', 2, 'passed', true],
  ['a store', Infinity, 'failed', true],
])('%s that responds before a transfer, and abandons %d: %s', async (_, abandoned, outcome, isStore) => {
  expect(await outcomeOf('transfer-leads', transfersLater(abandoned), isStore)).toBe(outcome);
});

test('another node may win the election that a transfer of a store starts', async () => {
  let isRequested = false;
  const outvoted = rewriteResponses(({ body }) => {
    const reported = JSON.parse(body) as { term?: number };
    return reported.term === undefined ? undefined : ok({ ...reported, term: reported.term + 1 });
  });
  const reply: Reply = (request, forward, ...rest) => {
    if (request.path !== '/leader') return isRequested ? outvoted(request, forward, ...rest) : forward();
    isRequested = true;
    return ok({});
  };
  expect(await outcomeOf('transfer-leads', { reply }, true)).toBe('skipped');
});

test.each<[string, NonNullable<Fault['rewriteRpcResponse']>, string]>([
  ['rejects', ({ term }) => ({ term, success: false }), 'passed'],
  ['never responds to', () => undefined, 'failed'],
])('a node that %s a heartbeat', async (_, rewriteRpcResponse, outcome) => {
  expect(await outcomeOf('calls-are-answered', { rewriteRpcResponse })).toBe(outcome);
});

test.each([
  ['omits the value that it found', 200, '{"swapped":false}', 'passed'],
  ['is not supported', 405, '{"type":"method-not-allowed"}', 'skipped'],
])('a compare-and-set that %s is acceptable only from an adapter', async (_, code, body, outcome) => {
  const responding = (headers: Record<string, string>): Fault => ({
    reply: rewriteResponses((_response, { path }) =>
      path.endsWith('/cas') ? { status: code, headers, body } : undefined,
    ),
  });
  expect(await outcomeOf('cas-mismatch-answers', responding({ via: viaAdapter }))).toBe(outcome);
  expect(await outcomeOf('cas-mismatch-answers', responding({}))).toBe('failed');
});

test('an error of an adapter is an unknown outcome', async () => {
  const thrown = once(isWrite, () => ({ status: 500, headers: { via: viaAdapter }, body: '{}' }));
  expect(await outcomeOf('reads-what-was-written', thrown)).toBe('passed');
});

test('a request is not repeated after a node has exited', async () => {
  let writes = 0;
  const reply: Reply = (request, forward, node, cluster) => {
    if (!isWrite(request)) return forward();
    writes += 1;
    return cluster.exit(node).catch(() => problem('maybe', 'unknown'));
  };
  expect([await outcomeOf('keys-allowed', { reply }), writes]).toEqual(['failed', 1]);
});

test('an exit between two checks fails the second', async () => {
  await using cluster = new FaultyCluster();
  const shared = new SharedCluster(cluster);
  await shared.run(nodesStart);
  await cluster.exit('n2').catch(() => undefined);
  expect(await shared.run(nodesElectLeader)).toMatchObject({ outcome: 'failed', hasExited: true });
});

test('no check of a store begins after five minutes', async () => {
  await using cluster = Object.assign(new FaultyCluster(), store);
  const shared = new SharedCluster(cluster);
  await shared.run(nodesStart);
  await cluster.clock.sleep(301_000);
  expect(await shared.run(nodesElectLeader)).toMatchObject({ outcome: 'skipped', cause: 'earlier-failure' });
});

test('two nodes need not go on without one of them', async () => {
  await using cluster = Object.assign(new FaultyCluster(), { nodes: ['n1', 'n2'] });
  expect(await runAlone(cluster, 'majority-goes-on')).toMatchObject({
    outcome: 'skipped',
    cause: 'no-evidence',
  });
});

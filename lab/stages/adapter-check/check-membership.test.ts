import { expect, test } from '@jest/globals';
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { isQuorum } from '../../formats/history/configurations.ts';
import type { LinkRule, Membership } from '../../formats/history/history.ts';
import { checkMembership } from './check-membership.ts';
import { SetupError } from './setup-error.ts';

const voters = ['n1', 'n2', 'n3'];
type Behaviour = Partial<Record<'add' | 'remove', 'rejects' | 'ignores' | 'needs an election'>>;

/** A store with the leader n1, whose clock advances only by sleeping. */
function clusterWith(behaviour: Behaviour): Cluster {
  const real = new Set(voters);
  let [believed, nowMs] = [voters, 0];
  let hasElected = false;
  let cuts: readonly LinkRule[] = [];
  const responds = (node: string): boolean =>
    believed.includes(node) && !cuts.some(({ flow }) => flow.from === node && flow.to === 'n1');
  function succeeds({ path, body = '' }: EndpointRequest): boolean {
    if (path !== '/membership')
      return path === '/status' || isQuorum([{ voters: [...real], learners: [] }], responds);
    const to = (JSON.parse(body) as Membership).voters;
    const how = behaviour[to.length > believed.length ? 'add' : 'remove'];
    if (how === 'rejects' || (how === 'needs an election' && !hasElected)) return false;
    if (how !== 'ignores')
      for (const node of new Set(to).symmetricDifference(new Set(believed)))
        if (!real.delete(node)) real.add(node);
    believed = to;
    return true;
  }
  return {
    clock: { nowNs: () => nowMs * 1e6, sleep: () => Promise.resolve(void (nowMs += 10_000)) },
    start: () => Promise.resolve(),
    output: () => Promise.resolve(''),
    links: {
      impose: (_: string, rules: LinkRule[]) => Promise.resolve(void (cuts = rules)),
      lift: () => Promise.resolve(void ([cuts, hasElected] = [[], true])),
    },
    endpoint: () => ({
      send: (request: EndpointRequest) =>
        Promise.resolve({ status: succeeds(request) ? 200 : 500, body: '{"leader":"n1"}' }),
    }),
  } as unknown as Cluster;
}

test.each<[Behaviour, string[], string | undefined]>([
  [{}, ['n4'], undefined],
  [{}, [], undefined],
  [{ remove: 'needs an election' }, ['n4'], undefined],
  [{ add: 'rejects' }, ['n4'], 'add'],
  [{ add: 'rejects' }, [], 'rejoin'],
  [{ remove: 'rejects' }, ['n4'], 'remove'],
  [{ add: 'ignores' }, ['n4'], 'not-changed'],
  [{ remove: 'ignores' }, ['n4'], 'not-changed'],
])('a store with %j and the spares %j has the set-up error %s', async (behaviour, spares, problem) => {
  const checking = checkMembership(
    clusterWith(behaviour),
    { voters, nodes: [...voters, ...spares] },
    new AbortController().signal,
  );
  expect(
    await checking.catch((error: unknown) => (error instanceof SetupError ? error.problem : error)),
  ).toBe(problem);
});

test.each<[Behaviour, object | undefined]>([
  [{}, undefined],
  [{ add: 'ignores' }, { voters: ['n1', 'n2', 'n4'], majority: ['n1', 'n4'] }],
])('a store with %j whose list confirms the changes has the stall %j', async (behaviour, expected) => {
  const members = { list: () => Promise.reject(new Error('only the coordinator lists the members')) };
  const nodes = [...voters, 'n4'];
  const { signal } = new AbortController();
  const stall = await checkMembership(clusterWith(behaviour), { voters, nodes }, signal, undefined, {
    members,
  });
  expect(stall && { voters: stall.voters, majority: stall.majority }).toEqual(expected);
});

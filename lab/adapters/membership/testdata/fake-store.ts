import type { Membership, NodeId } from '../../../formats/history/history.ts';
import type { LaunchSettings, Members, NodeHandle } from '../../adapter.ts';
import { MembershipCoordinator, type CoordinatedCluster } from '../coordinator.ts';
import type { ProbedAdapter } from '../probes.ts';

export const voting = (...numbers: number[]): Membership => ({
  voters: numbers.map((n) => `n${n}`),
  learners: [],
});

/** The error of a start that is the node's own fault. */
export const exited = new Error('the node exited');

const handleOf = (id: NodeId, leftMs: number): NodeHandle => ({ id, leftMs }) as NodeHandle;

/** Returns a running store of three voters. `done` records the requests, and what the lab does to the nodes. */
export async function fakeStore(
  methods: readonly (keyof Members)[] = ['list', 'add', 'promote', 'remove'],
  overrides: Members = {},
  nodes = voting(1, 2, 3, 4).voters,
) {
  const store = { listed: voting(1, 2, 3), marker: '', commits: true, isReached: true, losesResponse: false };
  const done: string[] = [];
  const note = (line: string): Promise<void> => Promise.resolve(void done.push(line));
  async function apply(line: string, { voters, learners }: Membership): Promise<void> {
    await note(line);
    store.listed = { voters, learners };
    if (!store.losesResponse) return;
    store.losesResponse = false;
    throw new Error('timeout');
  }
  const all: Members = {
    list: () => Promise.resolve(store.listed),
    add: (_node, id, _address, to) => apply(`add ${id}`, to),
    promote: (_node, id, to) => apply(`promote ${id}`, to),
    remove: (_node, id, to) => apply(`remove ${id}`, to),
    set: (_node, to) => apply(`set ${to.voters.join()}`, to),
  };
  const chosen = Object.entries(all).filter(([name]) => methods.includes(name as keyof Members));
  const members: Members = { ...Object.fromEntries(chosen), ...overrides };
  const adapter: ProbedAdapter = {
    read: () => Promise.resolve(store.isReached ? store.marker : null),
    write: (_node, _key, value) =>
      store.commits ? Promise.resolve(void (store.marker = value)) : Promise.reject(new Error('no quorum')),
  };
  const cluster = {
    nodes,
    voters: store.listed.voters,
    electionMs: [1, 1],
    hasFakePeers: false,
    handleOf,
    settingsOf: (id) => ({ id, names: new Map() }) as unknown as LaunchSettings,
    start: (id) => {
      if (id === 'n4' && !methods.includes('add') && !methods.includes('set'))
        store.listed = voting(1, 2, 3, 4);
      return note(`start ${id}`);
    },
    prepare: (id, disk) => note(`${disk} ${id}`),
    isNodeFailure: (error) => error === exited,
    kill: (id) => note(`kill ${id}`),
  } satisfies CoordinatedCluster;
  const joins = new MembershipCoordinator(adapter, members, cluster);
  for (const node of nodes) await joins.start(node);
  done.length = 0;
  const change = (to: Membership, leftMs = 60_000) => joins.change(handleOf('n1', leftMs), to);
  return { adapter, joins, change, members, cluster, store, done };
}

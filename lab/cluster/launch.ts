import type { NodeId } from '../formats/history/history.ts';
import type { Launch, LaunchSettings } from './adapters/adapter.ts';
import { launchByContract } from './adapters/contract.ts';
import type { ClusterOptions } from './cluster.ts';

/** A node's own addresses and directory, and its address for each peer. */
export type NodePlace = Pick<LaunchSettings, 'peers' | 'listenPeer' | 'listenClient' | 'data'>;

/** The part of a seat that is not in the cluster's options. */
type OwnPart = NodePlace & Pick<LaunchSettings, 'names' | 'members' | 'joins'>;

/** Variables of the lab's own process that no node gets: options for Node, and those of test runners. */
const notPassedOn = /^(NODE_OPTIONS|NODE_CHANNEL_.*|NODE_TEST_CONTEXT|JEST_WORKER_ID|RAFT_.*)$/;

/**
 * The arguments and the environment with which a node starts.
 * @param inherited the part of the lab's own environment that a process needs to be found and to run
 */
export function launchOf(
  id: NodeId,
  options: ClusterOptions,
  token: string,
  place: OwnPart,
  inherited: NodeJS.ProcessEnv = {},
): Required<Launch> {
  const { adapter, env, heartbeatMs, electionMs, snapshotEntries } = options;
  const seat: LaunchSettings = { ...place, id, token, heartbeatMs, electionMs, snapshotEntries };
  const own = adapter?.launch(seat) ?? launchByContract(seat);
  const passedOn = Object.entries(inherited).filter(([name]) => !notPassedOn.test(name));
  const environment = {
    ...(Object.fromEntries(passedOn) as Record<string, string>),
    // The trace takes time: measurements of speed switch it off.
    RAFT_TRACE: 'on',
    // The user's own variables come before the system's, which they cannot change.
    ...env,
    ...own.environment,
    // A node speaks the protocol that it prefers, unless the lab has to read its messages.
    ...(speaksRpc(options) && { RAFT_RPC: 'on' }),
  };
  return { arguments: own.arguments ?? [], environment };
}

/** Whether the nodes speak as `docs/rpc.md` says. A user may forbid it, but not to a node whose peers the lab plays. */
export function speaksRpc({ env, alone, strikesMessages }: ClusterOptions): boolean {
  return alone !== undefined || (env.RAFT_RPC ?? (strikesMessages === true ? 'on' : 'off')) === 'on';
}

/** The nodes that have a process or a container. The lab plays the others. */
export const runningNodes = ({ nodes, alone }: ClusterOptions) => (alone === undefined ? nodes : [alone]);

/** The address of each host, by which a node finds the others under their names, and itself. */
export function hostsOf(peers: LaunchSettings['peers']): [node: NodeId, host: string][] {
  return [...peers].map(([node, address]) => [node, address.slice(0, address.lastIndexOf(':'))]);
}

/** By node, its name with the port at which all others dial it. */
export function namesIn(
  nodes: readonly NodeId[],
  peersOf: (node: NodeId) => LaunchSettings['peers'],
): Map<NodeId, string> {
  return new Map(
    nodes.map((node) => {
      const other = nodes.find((one) => one !== node) ?? node;
      return [node, `${node}:${peersOf(other).get(node)?.split(':')[1]}`];
    }),
  );
}

import type { NodeId } from '../../formats/history/history.ts';
import type { Launch, LaunchSettings } from '../../adapters/adapter.ts';
import { launchByContract } from '../../adapters/contract.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import type { NodeAddresses } from '../../adapters/addressing.ts';
import { rememberArguments, rememberVariables } from '../../support/secrets.ts';

/** The launch settings that do not come from the cluster's options. */
type NodeSettings = NodeAddresses & Pick<LaunchSettings, 'names' | 'members' | 'joins' | 'isFirstStart'>;

/**
 * The environment variables that the lab does not pass on to nodes, because they are settings for Node.js,
 * for a test runner or for the lab itself.
 */
const notPassedOn = /^(NODE_OPTIONS|NODE_CHANNEL_.*|NODE_TEST_CONTEXT|JEST_WORKER_ID|RAFT_.*)$/;

export function settingsOf(
  id: NodeId,
  { heartbeatMs, electionMs, snapshotEntries, alone }: ClusterOptions,
  token: string,
  addresses: NodeSettings,
): LaunchSettings {
  return {
    ...addresses,
    id,
    token,
    heartbeatMs,
    electionMs,
    snapshotEntries,
    hasFakePeers: alone !== undefined,
  };
}

/**
 * Returns the arguments and the environment with which a node starts.
 * @param inherited the lab's environment variables that a process needs to run, such as `PATH`
 */
export function launchOf(
  options: ClusterOptions,
  settings: LaunchSettings,
  inherited: NodeJS.ProcessEnv = {},
): Required<Launch> {
  const { adapter, env } = options;
  const own = adapter?.launch(settings) ?? launchByContract(settings);
  // The cluster's token is of no use once the cluster has ended.
  const variables = Object.entries({ ...env, ...own.environment }).filter(
    ([, value]) => value !== settings.token,
  );
  rememberVariables(Object.fromEntries(variables), 'seen');
  rememberArguments(own.arguments?.map((word) => word.replaceAll(settings.token, '{token}')) ?? [], 'seen');
  const passedOn = Object.entries(inherited).filter(([name]) => !notPassedOn.test(name));
  const environment = {
    ...(Object.fromEntries(passedOn) as Record<string, string>),
    // Tracing slows a node down, so benchmarks turn it off through `env`.
    RAFT_TRACE: 'on',
    // The later entries override the user's variables (`env`).
    ...env,
    ...own.environment,
    // `RAFT_RPC` makes the node use the peer protocol of `docs/reference/rpc.md`, so that the lab can parse its
    // messages. Without it, the node may use any protocol.
    ...(usesRpc(options) && { RAFT_RPC: 'on' }),
  };
  return { arguments: own.arguments ?? [], environment, startsInData: own.startsInData ?? false };
}

/**
 * Whether the nodes use the peer protocol of `docs/reference/rpc.md`. A node with fake peers always does. Otherwise the
 * user can choose by setting `RAFT_RPC`. If the user has not, the nodes use that protocol only if messages
 * are captured.
 */
export function usesRpc({ env, alone, strikesMessages }: ClusterOptions): boolean {
  return alone !== undefined || (env.RAFT_RPC ?? (strikesMessages === true ? 'on' : 'off')) === 'on';
}

/** Returns the nodes that have a process or a container. The others are fake peers. */
export const runningNodes = ({ nodes, alone }: ClusterOptions) => (alone === undefined ? nodes : [alone]);

/**
 * Returns the entries of one node's hosts file: each peer's name, with the IP address at which this node
 * reaches that peer.
 */
export function hostsOf(peers: LaunchSettings['peers']): [node: NodeId, host: string][] {
  return [...peers].map(([node, address]) => [node, address.slice(0, address.lastIndexOf(':'))]);
}

/** Returns each node's advertised address: its name, and the port that all its peers dial. */
export function namesIn(
  nodes: readonly NodeId[],
  peersOf: (node: NodeId) => LaunchSettings['peers'],
): Map<NodeId, string> {
  return new Map(
    nodes.map((node) => {
      const other = nodes.find((peer) => peer !== node) ?? node;
      return [node, `${node}:${peersOf(other).get(node)?.split(':')[1]}`];
    }),
  );
}

/**
 * The links between containers. Toxiproxy injects the network faults. Faults that target a single message
 * also need the capture proxy: the lab's built-in proxy, which can parse messages.
 */
import { describeSkip, type Skip } from '../../support/check-outcome.ts';
import { LabError } from '../../support/lab-error.ts';
import { ProxyProcess } from '../../network/proxy/proxy-process.ts';
import type { Flow } from '../../network/links.ts';
import { sentBytes } from '../../network/sent-bytes.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DirectedProxy } from '../../network/toxics-of.ts';
import type { ProxyServer } from '../../network/toxiproxy-links.ts';
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import { usesRpc } from '../supervisor/launch.ts';
import { reservePorts } from '../process/ports.ts';
import { processGroupOf } from '../../os/process-group.ts';
import type { Watchdog } from '../../os/watchdog/watchdog.ts';
import { whyUnreachable, type MachineRoute } from './lab-machine.ts';
import { returnPortOf, returnProxyOf, type DirectProxies } from './ports.ts';

const remedy = 'Let containers connect to this machine, or run the nodes as processes (--cluster process).';

interface LinkSetting extends MachineRoute {
  readonly options: ClusterOptions;
  readonly watchdog: Pick<Watchdog, 'guard'>;
  /** Resources added to this stack are disposed of together with the cluster. */
  readonly resources: AsyncDisposableStack;
}

interface DockerLinks {
  /** Toxiproxy, and then the capture proxy if there is one. */
  readonly servers: readonly [ProxyServer, ...ProxyServer[]];
  /**
   * The address on this machine at which each fake peer listens. The node connects to these addresses through
   * Toxiproxy.
   */
  readonly fakePeers?: ReadonlyMap<NodeId, string>;
  readonly captureSkipped?: Skip;
  /** Returns the bytes that each node has sent through the capture proxy. */
  readonly capturedBytes?: Cluster['peerBytesSent'];
}

/**
 * Rejects with `LabError('environment')` if fake peers are needed but containers cannot reach this machine.
 */
export async function proxyServersOf(
  setting: LinkSetting,
  { betweenNodes: pairs, others }: DirectProxies,
): Promise<DockerLinks> {
  const { options, networks, machine, resources, server } = setting;
  const toxiproxyWith = (proxies: readonly DirectedProxy[]): ProxyServer => ({
    toxiproxy: server.toxiproxy,
    restart: server.restart,
    proxies: [...proxies, ...others],
  });
  if (options.alone === undefined && !usesRpc(options)) return { servers: [toxiproxyWith(pairs)] };

  // Each link leads to a separate port on the lab's machine.
  const { first } = resources.use(await reservePorts(Math.max(1, pairs.length)));
  const portOf = ({ from, to }: Flow): number =>
    first + pairs.findIndex((pair) => pair.from === from && pair.to === to);
  const listenOf = (pair: Flow): string => `${machine.host}:${portOf(pair)}`;
  const toLab = pairs.map((pair) => ({ ...pair, upstream: `${machine.name}:${portOf(pair)}` }));
  const reason = await whyUnreachable(setting, first);

  if (options.alone !== undefined) {
    if (reason !== undefined)
      throw new LabError(
        'environment',
        `The node cannot reach its fake peers: ${describeSkip({ reason, remedy })}`,
      );
    const fakePeers = new Map(pairs.map((pair) => [pair.to, listenOf(pair)]));
    return { servers: [toxiproxyWith(toLab)], fakePeers };
  }
  if (reason !== undefined) return { servers: [toxiproxyWith(pairs)], captureSkipped: { reason, remedy } };
  const beforeCapture = toLab.map((proxy): DirectedProxy => ({ ...proxy, hop: 'before-capture' }));
  const afterCapture = pairs.map((pair) => returnProxyOf(networks, pair));
  const { capture, capturedBytes } = await startCapture(setting, pairs, listenOf);
  return { servers: [toxiproxyWith([...beforeCapture, ...afterCapture]), capture], capturedBytes };
}

/**
 * Starts the lab's built-in proxy on this machine. Toxiproxy sends each message between nodes to the built-in
 * proxy, which records the message and passes it back to Toxiproxy for delivery.
 */
async function startCapture(
  setting: LinkSetting,
  pairs: readonly Flow[],
  listenOf: (pair: Flow) => string,
): Promise<{ readonly capture: ProxyServer; readonly capturedBytes: Cluster['peerBytesSent'] }> {
  const { options, networks, server, watchdog, resources } = setting;
  const proxy = resources.use(await ProxyProcess.start('127.0.0.1:0', { RAFT_LAB_RUN: options.runId }));
  resources.defer(watchdog.guard({ kind: 'process-group', ...processGroupOf(proxy.pid) }));
  const proxies = pairs.map(({ from, to }): DirectedProxy => {
    const pair = { from, to };
    const upstream = new URL(server.urlOf(returnPortOf(networks, pair))).host;
    return { ...pair, hop: 'capture', listen: listenOf(pair), upstream };
  });
  return {
    capture: await proxy.recording(options, proxies),
    capturedBytes: async () => sentBytes(options.nodes, await proxy.traffic()),
  };
}

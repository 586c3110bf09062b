/** Connects a node to the real world: data directory, TCP, HTTP, timers and logging. */
import { randomInt } from 'node:crypto';
import type { Logger } from 'pino';
import { votersOnly } from '../core/configuration.ts';
import { maxUint48 } from '../encoding/bytes.ts';
import { openHttpServer } from '../http/http-server.ts';
import type { Settings } from '../settings.ts';
import { lockDirectory } from '../storage/directory-lock.ts';
import { fileSystemDisk } from '../storage/file-system-disk.ts';
import { openRpcPeers } from '../transport/rpc/rpc-peers.ts';
import { openTcpPeers } from '../transport/tcp-peers.ts';
import type { Transport } from '../transport/transport.ts';
import type { Composition } from './composition.ts';
import { Node } from './node.ts';

export interface RunningNode {
  readonly node: Node;
  /**
   * Disposing this shuts the node down: it stops serving, completes pending requests and awaits disk writes.
   */
  readonly resources: AsyncDisposable;
  /** Resolves with the error when the node fails fatally. */
  readonly failure: Promise<unknown>;
}

/**
 * The default tick length. Each tick wakes the process and costs CPU time, so a shorter tick is used only if
 * the heartbeat interval requires it.
 */
const tickMsMax = 20;
const ticksPerHeartbeat = 5;
/** Upper limit on the number of missed ticks reported to the node after the process was stalled. */
const maxMissed = 10_000;

/** Starts a node, and resolves once it serves `GET /status`. */
export async function startNode(
  settings: Settings,
  composition: Composition,
  logger: Logger,
): Promise<RunningNode> {
  const failure = Promise.withResolvers<unknown>();
  const incarnation = randomInt(1, maxUint48);
  const tickMs = Math.max(1, Math.min(tickMsMax, Math.floor(settings.heartbeatMs / ticksPerHeartbeat)));

  await using resources = new AsyncDisposableStack();
  resources.use(await lockDirectory(settings.dataDirectory));
  const storage = await composition.openStorage({
    disk: fileSystemDisk,
    directory: settings.dataDirectory,
    node: settings.id,
    firstConfiguration: votersOnly(settings.voters),
    onFull: (full) => {
      logger.warn({ full }, full ? 'the disk is full: writes are refused' : 'the disk has free space again');
      node.storageIsFull(full);
    },
    onFailure: failure.resolve,
  });
  resources.use(storage.log);

  const network: { transport: Transport | null } = { transport: null };
  const node = new Node({
    settings,
    names: [settings.id, ...settings.peers.keys()],
    composition,
    incarnation,
    tickMs,
    storage,
    transport: { send: (to, messages) => network.transport?.send(to, messages) ?? false },
    nowMs: () => performance.now(),
    nextTurn: setImmediate,
    random: Math.random,
    onError: (what, error) => logger.error({ err: error }, what),
    onFailure: failure.resolve,
  });
  resources.defer(() => node.stop());
  node.begin();

  const openPeers = settings.rpc ? openRpcPeers : openTcpPeers;
  network.transport = await openPeers({
    id: settings.id,
    incarnation,
    token: settings.token,
    listen: settings.listenPeer,
    peers: settings.peers,
    events: {
      onMessages: (from, messages) => node.receive(from, messages),
      onPeerRestarted: (peer) => node.peerRestarted(peer),
    },
    note: (message, details) => logger.info(details, message),
  });
  resources.use(network.transport);
  const logRoleChange = roleLogger(node, logger);
  resources.use(
    startTicks(tickMs, (missed) => {
      node.tick(missed);
      logRoleChange();
    }),
  );
  resources.use(
    await openHttpServer({
      listen: settings.listenClient,
      respond: node.respond,
      onClosing: () => node.completeAllRequests(),
    }),
  );
  logger.info({ status: node.status, incarnation }, 'the node is up');
  return { node, resources: resources.move(), failure: failure.promise };
}

/**
 * Calls `onTick` about every `tickMs`. After a stall of this process, `onTick` is called only once, with the
 * number of missed ticks. Calling it once per missed tick would fire timeouts, as if the peers had been
 * silent.
 */
function startTicks(tickMs: number, onTick: (missed: number) => void): Disposable {
  let lastMs = performance.now();
  return setInterval(() => {
    const nowMs = performance.now();
    const missed = Math.max(0, Math.min(maxMissed, Math.floor((nowMs - lastMs) / tickMs) - 1));
    lastMs = nowMs;
    onTick(missed);
  }, tickMs);
}

/** Returns a function that logs the role, term and leader if they have changed since its previous call. */
function roleLogger(node: Node, logger: Logger): () => void {
  let lastRole = '';
  return () => {
    const { role, term, leader } = node.status;
    const now = `${role} ${term} ${leader ?? ''}`;
    if (now !== lastRole) logger.info({ role, term, leader }, 'role');
    lastRole = now;
  };
}

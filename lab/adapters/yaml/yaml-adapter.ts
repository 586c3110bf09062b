/** Compiles a YAML adapter to the `Adapter` interface. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { promisify } from 'node:util';
import type { Adapter, LaunchSettings, NodeHandle } from '../adapter.ts';
import { clientProgram } from '../client-program/client-program.ts';
import { EndpointError } from '../endpoint.ts';
import { filesOf, fixedArgv, launchOf } from './commands.ts';
import { withEncoding } from './encoding.ts';
import { administer, httpOperations } from './http-operations.ts';
import type { AcknowledgedRequest, Store } from './schema.ts';
import { fillArguments, portOf, type Scope } from './scope.ts';

interface RunningCluster {
  readonly settings: Map<string, LaunchSettings>;
  readonly keyPrefix: string;
  /** The requests of `setup` and `joinRequest` that have succeeded, which a retry leaves out. */
  readonly done: Set<string>;
}

export function yamlAdapter(store: Store): Adapter {
  const { port, peerPort, electionMs = [1_000, 3_000], nodes, wire, folder } = store;
  const { client, setup, joinRequest, joinCommand, durability } = store;
  const clusters = new Map<string, RunningCluster>();
  const scopeFor = (settings: LaunchSettings): Scope => ({ store, id: settings.id, settings });
  const clusterOf = (node: NodeHandle): RunningCluster => clusters.get(node.token) ?? notStarted(node);
  const scopeOf = (node: NodeHandle): Scope =>
    scopeFor(clusterOf(node).settings.get(node.id) ?? notStarted(node));
  async function sendAll(
    node: NodeHandle,
    task: string,
    requests: readonly AcknowledgedRequest[],
    scope: Scope,
  ): Promise<void> {
    const { done } = clusterOf(node);
    for (const [at, request] of requests.entries()) {
      if (!done.has(`${task} ${at}`)) await administer(node, request, scope);
      done.add(`${task} ${at}`);
    }
  }
  const operations =
    client === undefined
      ? httpOperations(store, scopeOf)
      : clientProgram({ argv: fixedArgv(client, folder), directory: folder, operations: store.operations });
  return {
    ...withEncoding(operations, (node) => clusterOf(node).keyPrefix),
    links: 'transparent',
    ports: (id) => ({
      client: portOf(port, id),
      peer: peerPort === undefined ? undefined : portOf(peerPort, id),
    }),
    localhost: store.localhost ?? false,
    startsInOrder: store.startsInOrder ?? (store.join ?? joinRequest ?? joinCommand) !== undefined,
    times: { heartbeatMs: Math.ceil(electionMs[0] / 10), electionMs },
    acknowledgesUnflushed: durability === 'unflushed',
    inMemory: durability === 'none',
    ...(nodes !== undefined && { nodes }),
    ...(wire && { wire }),
    ...(Object.keys(store.files).length > 0 && { prepareNode: (settings) => filesOf(scopeFor(settings)) }),
    ...(setup && { prepareCluster: (node) => sendAll(node, 'setup', setup, scopeOf(node)) }),
    ...((joinRequest ?? joinCommand) !== undefined && {
      async join(node, joiner) {
        const scope = { ...scopeFor(joiner), data: { address: node.address, here: folder } };
        await sendAll(node, `join ${joiner.id}`, joinRequest ?? [], scope);
        const [program, ...rest] = fillArguments(joinCommand ?? '', scope);
        if (program !== undefined)
          await promisify(execFile)(program, rest, {
            cwd: folder,
            timeout: node.leftMs,
            killSignal: 'SIGKILL',
          });
      },
    }),
    launch(settings) {
      const cluster = clusters.get(settings.token) ?? newCluster(settings);
      clusters.set(settings.token, cluster);
      cluster.settings.set(settings.id, settings);
      return launchOf(scopeFor(settings));
    },
    async dispose(token) {
      clusters.delete(token);
      await operations.dispose?.(token);
    },
  };
}

/**
 * Each cluster has its own keys, in case an earlier one has left data outside its data directories. Nodes with fake
 * peers share theirs, because fake leaders replay the commands that another cluster has produced.
 */
function newCluster({ token, hasFakePeers }: LaunchSettings): RunningCluster {
  const unique = hasFakePeers === true ? '' : createHash('sha256').update(token).digest('hex').slice(0, 8);
  return { settings: new Map(), keyPrefix: `k${unique}`, done: new Set() };
}

function notStarted({ id }: NodeHandle): never {
  throw new EndpointError('not-sent', `${id} is not running`);
}

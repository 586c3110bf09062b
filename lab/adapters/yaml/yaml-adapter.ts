/** Compiles a YAML adapter to the `Adapter` interface. */
import type { Adapter } from '../adapter.ts';
import { clientProgram } from '../client-program/client-program.ts';
import { nodeActions } from './actions.ts';
import { defaultElectionMs } from './assumptions.ts';
import { Clusters } from './clusters.ts';
import { copiesFor, filesOf, fixedArgv, launchOf } from './commands.ts';
import { bodyPattern } from './conditions.ts';
import { withEncoding } from './encoding.ts';
import { httpOperations } from './http-operations.ts';
import { membership } from './membership.ts';
import { requireUnchanged } from './named-files.ts';
import type { Store } from './schema.ts';
import { portOf } from './scope.ts';

export function yamlAdapter(store: Store): Adapter {
  const { port, peerPort, electionMs = defaultElectionMs, nodes, wire, folder, startMs } = store;
  const { client, joinRequest, joinCommand, durability, tls, snapshotInstallLine, localReads } = store;
  const clusters = new Clusters(store);
  const operations =
    client === undefined
      ? httpOperations(store, (node) => clusters.scopeOf(node))
      : clientProgram({ argv: fixedArgv(client, folder), directory: folder, operations: store.operations });
  const encoded = withEncoding(operations, (node) => clusters.of(node).keyPrefix);
  return {
    ...encoded,
    async read(node, key) {
      // The adapter check reads through every node after its first write.
      const { compared } = clusters.of(node);
      if (store.copies.length > 0 && !compared.has(node.id)) {
        compared.add(node.id);
        const scope = clusters.scopeOf(node);
        if (scope.settings.hasFakePeers !== true)
          await requireUnchanged(node, copiesFor(scope), scope.settings.data);
      }
      return encoded.read(node, key);
    },
    ...nodeActions(store, clusters),
    ...membership(store, clusters, operations.members),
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
    survivesPartialPartitions: store.survivesPartialPartitions ?? false,
    ...(localReads && { localReads }),
    ...(nodes !== undefined && { nodes }),
    ...(startMs !== undefined && { startMs }),
    ...(wire && { wire }),
    ...(Object.keys(store.files).length + store.copies.length > 0 && {
      prepareNode: (settings) => filesOf(clusters.scopeFor(settings)),
    }),
    ...(tls && { tls }),
    ...(snapshotInstallLine !== undefined && { snapshotInstallLine: bodyPattern(snapshotInstallLine) }),
    launch(settings) {
      clusters.onLaunch(settings);
      return launchOf(clusters.scopeFor(settings));
    },
    async dispose(token) {
      clusters.delete(token);
      await operations.dispose?.(token);
    },
  };
}

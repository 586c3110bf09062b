/** What a YAML adapter remembers about each of its running clusters. */
import { createHash } from 'node:crypto';
import type { NodeId } from '../../formats/history/history.ts';
import type { LaunchSettings, NodeHandle } from '../adapter.ts';
import { EndpointError } from '../endpoint.ts';
import type { MutatingCall, Store } from './schema.ts';
import type { Scope } from './scope.ts';

interface RunningCluster {
  readonly settings: Map<NodeId, LaunchSettings>;
  readonly keyPrefix: string;
  readonly kept: Map<string, string>;
  /** The nodes whose copies of the user's files have been compared with the originals. */
  readonly compared: Set<NodeId>;
  /** The actions of `setup`, and those with `once`, that have succeeded. */
  readonly done: Set<MutatingCall>;
  /** Each node's unfinished membership change, and its actions that have succeeded. */
  readonly changes: Map<
    NodeId,
    { readonly actions: readonly MutatingCall[]; readonly done: Set<MutatingCall> }
  >;
}

export type ClusterScope = Scope & Pick<RunningCluster, 'kept'>;

export class Clusters {
  readonly #store: Store;
  readonly #byToken = new Map<string, RunningCluster>();

  constructor(store: Store) {
    this.#store = store;
  }

  onLaunch(settings: LaunchSettings): void {
    const cluster = this.#byToken.get(settings.token) ?? newCluster(settings);
    this.#byToken.set(settings.token, cluster);
    cluster.settings.set(settings.id, settings);
  }

  of(node: NodeHandle): RunningCluster {
    return this.#byToken.get(node.token) ?? notStarted(node);
  }

  scopeOf(node: NodeHandle): ClusterScope {
    return this.scopeFor(this.of(node).settings.get(node.id) ?? notStarted(node));
  }

  scopeFor(settings: LaunchSettings): ClusterScope {
    const { kept } = this.#byToken.get(settings.token) ?? newCluster(settings);
    return { store: this.#store, id: settings.id, settings, kept };
  }

  delete(token: string): void {
    this.#byToken.delete(token);
  }
}

/**
 * Each cluster has its own keys, in case an earlier one has left data outside its data directories. Nodes with fake
 * peers share theirs, because fake leaders replay the commands that another cluster has produced.
 */
function newCluster({ token, hasFakePeers }: LaunchSettings): RunningCluster {
  const unique = hasFakePeers === true ? '' : createHash('sha256').update(token).digest('hex').slice(0, 8);
  return {
    settings: new Map(),
    keyPrefix: `k${unique}`,
    kept: new Map(),
    compared: new Set(),
    done: new Set(),
    changes: new Map(),
  };
}

function notStarted({ id }: NodeHandle): never {
  throw new EndpointError('not-sent', `${id} is not running`);
}

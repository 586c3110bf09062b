/** The requests and commands with which a YAML adapter sets up and maintains its nodes. */
import type { Digest } from '../../formats/history/history.ts';
import { rememberSecret } from '../../support/secrets.ts';
import type { Adapter, LaunchSettings, NodeHandle } from '../adapter.ts';
import type { Clusters, ClusterScope } from './clusters.ts';
import { exchange, type StoreExchange } from './exchange.ts';
import { isSuccess } from './responses.ts';
import type { MutatingCall, Store } from './schema.ts';
import { isSecret } from '../../support/secret-names.ts';

export interface ActionOptions {
  /** The node that receives an action with `to: member`. */
  readonly member?: NodeHandle | undefined;
  /** The actions that have succeeded, which a retry leaves out. */
  readonly done?: Set<MutatingCall>;
  /** Whether the kept values belong to the cluster instead of the scope's node. */
  readonly isShared?: boolean;
  /** Whether the lab relies on a success, as it does for a membership change. Otherwise any 2xx will do. */
  readonly isEvidence?: boolean;
}

/** Performs the actions in order, and rejects at the first that fails. */
export async function perform(
  node: NodeHandle,
  actions: readonly MutatingCall[],
  scope: ClusterScope,
  { member = node, done = new Set(), isShared = false, isEvidence = false }: ActionOptions = {},
): Promise<void> {
  const { refused = [], members } = scope.store;
  for (const action of actions) {
    if (done.has(action)) continue;
    const sent = await exchange(action.to === 'member' ? member : node, action, scope);
    const values = Object.entries(action.keep ?? {}).map(([name, at]) => [name, sent.select(at)] as const);
    if (isEvidence && sent.matches(refused, 'any')) {
      // An earlier action has had an effect, so the change as a whole was not refused.
      if (done.size > 0) throw new Error(sent.describe());
      node.refuse('not-leader', sent.describe());
    }
    const { ok } = action;
    // A lookup changes nothing, and its values may be stale by the next attempt.
    const isLookup = values.length > 0 && !isShared && /^GET\s/i.test(action.request ?? '');
    const isAccepted = ok === undefined ? isSuccess(sent.status) : sent.matches(ok, [202]);
    if (isEvidence && !isLookup ? !sent.confirms(ok ?? members?.ok) : !isAccepted)
      throw sent.unrecognised(
        `If that is a success, describe it with ${isEvidence && ok === undefined ? 'members.ok' : 'ok'}`,
      );
    for (const [name, value] of values) {
      if (value === undefined) throw sent.unrecognised(`Make keep.${name} point to a text or a number`);
      // Most lookups keep the ID of a member, which its log must still show.
      if (!isLookup || isSecret(name, value)) rememberSecret(value, 'seen');
      scope.kept.set(isShared ? name : `${scope.id}.${name}`, value);
    }
    if (!isLookup) done.add(action);
  }
}

type NodeActions = Pick<Adapter, 'prepareCluster' | 'afterStart' | 'snapshot' | 'maintain' | 'digest'>;

export function nodeActions(
  { setup, afterStart, snapshot, maintain, digest }: Store,
  clusters: Clusters,
): NodeActions {
  const doneSinceStart = new WeakMap<LaunchSettings, Set<MutatingCall>>();
  const performOnce = async (node: NodeHandle, actions: readonly MutatingCall[]): Promise<void> =>
    perform(node, actions, clusters.scopeOf(node), { done: clusters.of(node).done, isShared: true });
  return {
    ...(setup && { prepareCluster: (node) => performOnce(node, setup) }),
    ...(afterStart && {
      async afterStart(node, settings) {
        const done = doneSinceStart.get(settings) ?? new Set();
        doneSinceStart.set(settings, done);
        for (const action of afterStart) {
          if (action.once !== true) await perform(node, [action], clusters.scopeFor(settings), { done });
          else if (node.id === 'n1') await performOnce(node, [action]);
        }
      },
    }),
    ...(snapshot && { snapshot: async (node) => perform(node, snapshot, clusters.scopeOf(node)) }),
    ...(maintain && { maintain: async (node) => perform(node, maintain, clusters.scopeOf(node)) }),
    ...(digest && {
      digest: async (node) => digestIn(await exchange(node, digest, clusters.scopeOf(node)), digest),
    }),
  };
}

function digestIn(sent: StoreExchange, fields: NonNullable<Store['digest']>): Digest {
  const [hash = '', index = ''] = [sent.select(fields.hash), sent.select(fields.index)];
  if (isSuccess(sent.status) && hash !== '' && /^\d+$/.test(index))
    return { appliedHash: hash, appliedIndex: Number(index) };
  throw sent.unrecognised('Check digest.hash and digest.index');
}

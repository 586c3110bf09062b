/** A YAML adapter's joins, membership changes and leadership transfers. Their placeholders describe the member. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { NodeId } from '../../formats/history/history.ts';
import type { Adapter, MemberChange, Members, NodeHandle } from '../adapter.ts';
import { perform, type ActionOptions } from './actions.ts';
import type { Clusters, ClusterScope } from './clusters.ts';
import { listMembers } from './member-list.ts';
import { neededNodes } from './needed-nodes.ts';
import type { MutatingCall, Store } from './schema.ts';
import { fillArguments } from './scope.ts';

/** @param ofClient the changes that the client program implements */
export function membership(
  store: Store,
  clusters: Clusters,
  ofClient: Members | undefined,
): Pick<Adapter, 'join' | 'members' | 'transfer'> {
  const { joinRequest = [], joinCommand, transfer, folder } = store;
  const { add, promote, remove, set, list, startsFirst = true, rejoin = 'never' } = store.members ?? {};
  const hasJoin = joinRequest.length > 0 || joinCommand !== undefined;

  /** Continues at the action that failed, if the member's previous change was the same one. */
  async function resume(
    node: NodeHandle,
    actions: readonly MutatingCall[],
    scope: ClusterScope,
    options: ActionOptions,
  ): Promise<void> {
    const { changes } = clusters.of(node);
    const previous = changes.get(scope.id);
    const done = previous?.actions === actions ? previous.done : new Set<MutatingCall>();
    changes.set(scope.id, { actions, done });
    await perform(node, actions, await withMember(node, actions, scope), { ...options, done });
  }

  async function withMember(
    node: NodeHandle,
    actions: readonly MutatingCall[],
    own: ClusterScope,
  ): Promise<ClusterScope> {
    const scope = { ...own, leader: node.id };
    if (list === undefined || !JSON.stringify(actions).includes('{memberId')) return scope;
    const listed = (await listMembers(node, list, clusters.scopeOf(node))).get(scope.id);
    const { memberId } = listed ?? node.refuse('bad-request', `${scope.id} is not a member`);
    if (memberId === undefined)
      throw new Error(`members.list.id finds no {memberId} in the entry of ${scope.id}`);
    return { ...scope, data: { memberId } };
  }

  async function join(node: NodeHandle, scope: ClusterScope, options: ActionOptions): Promise<void> {
    await resume(node, joinRequest, scope, options);
    const outside = { ...scope, leader: node.id, data: { address: node.address, here: folder } };
    const [program, ...rest] = fillArguments(joinCommand ?? '', outside);
    if (program !== undefined)
      await promisify(execFile)(program, rest, { cwd: folder, timeout: node.leftMs, killSignal: 'SIGKILL' });
    clusters.of(node).changes.delete(scope.id);
  }

  async function change(
    node: NodeHandle,
    actions: readonly MutatingCall[],
    { settings, subject, voters, learners }: MemberChange,
  ): Promise<void> {
    const scope = {
      ...clusters.scopeFor(settings),
      members: actions === set ? voters : [...voters, ...learners],
    };
    const options = { member: subject, isEvidence: true };
    if (actions === joinRequest) return join(node, scope, options);
    await resume(node, actions, scope, options);
    clusters.of(node).changes.delete(scope.id);
  }

  const members: Members = {
    startsFirst,
    rejoin,
    needs: store.members?.needs ?? neededNodes(store),
    ...(hasJoin && { add: (node, _id, _address, to) => change(node, joinRequest, to) }),
    ...ofClient,
    ...(add && { add: (node, _id, _address, to) => change(node, add, to) }),
    ...(promote && { promote: (node, _id, to) => change(node, promote, to) }),
    ...(remove && { remove: (node, _id, to) => change(node, remove, to) }),
    ...(set && { set: (node, to) => change(node, set, to) }),
    ...(list && {
      async list(node) {
        const listed = [...(await listMembers(node, list, clusters.scopeOf(node)))];
        const named = (isLearner: boolean): NodeId[] =>
          listed.flatMap(([id, member]) => (member.isLearner === isLearner ? [id] : [])).toSorted();
        return { voters: named(false), learners: named(true) };
      },
    }),
  };
  return {
    ...(hasJoin && { join: (node, settings, member) => join(node, clusters.scopeFor(settings), { member }) }),
    ...((store.members ?? ofClient) && { members }),
    ...(transfer && {
      async transfer(node, id, member) {
        await perform(node, transfer, await withMember(node, transfer, { ...clusters.scopeOf(node), id }), {
          member,
        });
      },
    }),
  };
}

/** Reads a store's list of members. */
import type { NodeId } from '../../formats/history/history.ts';
import type { NodeHandle } from '../adapter.ts';
import { exchange } from './exchange.ts';
import { isSuccess, select, selectAll, type ResponseItem } from './responses.ts';
import type { Store } from './schema.ts';
import { fill, nodeNamed, type Scope } from './scope.ts';

interface ListedMember {
  readonly isLearner: boolean;
  /** The store's own id for the member. */
  readonly memberId: string | undefined;
}

/** Rejects unless every entry names a node, since a member that is left out would count as removed. */
export async function listMembers(
  node: NodeHandle,
  list: NonNullable<NonNullable<Store['members']>['list']>,
  scope: Scope,
): Promise<Map<NodeId, ListedMember>> {
  const sent = await exchange(node, list, scope);
  if (!isSuccess(sent.status)) throw new Error(sent.describe());
  const filled = (text: string): string => fill(text, scope);
  const members = new Map<NodeId, ListedMember>();
  const add = (entry: ResponseItem, isLearner: boolean): void => {
    const textAt = (selector?: string): string | undefined =>
      selector === undefined ? (entry.key ?? entry.body) : select(entry, filled(selector));
    const id = nodeNamed(textAt(list.node), list.name, scope);
    if (id === undefined)
      throw sent.unrecognised(
        `"${textAt(list.node)?.slice(0, 60) ?? ''}" is no node's ${list.name ?? '{id} or {ip}'}. Check each, node and name in members.list`,
      );
    if (!members.has(id))
      members.set(id, { isLearner, memberId: list.id === undefined ? entry.key : textAt(list.id) });
  };
  for (const entry of selectAll(sent, filled(list.each ?? '.')))
    add(entry, sent.matches(list.isLearner ?? [], 'any', { allowsPart: true, item: entry }));
  if (members.size === 0) throw sent.unrecognised('Make members.list.each point to the members');
  if (list.learners !== undefined)
    for (const entry of selectAll(sent, filled(list.learners))) add(entry, true);
  return members;
}

/** Derives the committed membership changes of a run from the lab's requests and the nodes' responses. */
import { isSameMembership, votersChanged } from '../../formats/history/configurations.ts';
import type { ChangeEvent, HistoryEvent, Membership, NodeId } from '../../formats/history/history.ts';
import type { Span } from './periods.ts';

/**
 * The kind of a membership change.
 * - `remove-leader`: the removed node was the leader. Such a change also counts as `remove`.
 * - `joint`: several voters changed at once.
 */
export type ChangeKind = 'add' | 'remove' | 'remove-leader' | 'demote' | 'promote' | 'joint';

/** One intended membership change, with all the requests that attempted it, in order. */
export interface RequestedChange {
  readonly step: string;
  readonly tries: readonly ChangeAttempt[];
}

export interface ChangeAttempt {
  readonly invoke: ChangeEvent;
  /** Undefined if the history ends before the response. */
  readonly completion: ChangeEvent | undefined;
}

/**
 * A committed membership change. `fromNs` is the time of its first request, and `toNs` is the time of the
 * successful response.
 */
export interface CommittedChange extends Span {
  readonly kinds: readonly ChangeKind[];
  /** The new voters, excluding promoted learners. */
  readonly come: readonly NodeId[];
}

export function requestedChangesOf(history: readonly HistoryEvent[]): RequestedChange[] {
  const found = new Map<number, { step: string; tries: Map<number, ChangeAttempt> }>();
  for (const event of history) {
    if (event.f !== 'change-membership') continue;
    const { step, goal, request } = event.value;
    const tries = found.get(goal)?.tries ?? new Map<number, ChangeAttempt>();
    found.set(goal, { step, tries });
    const open = tries.get(request);
    tries.set(
      request,
      open === undefined ? { invoke: event, completion: undefined } : { ...open, completion: event },
    );
  }
  return [...found.values()].map(({ step, tries }) => ({ step, tries: [...tries.values()] }));
}

export function committedChanges(goals: readonly RequestedChange[]): CommittedChange[] {
  return goals.flatMap(({ tries }) => {
    const succeeded = tries.find(({ completion }) => completion?.type === 'ok');
    // An earlier attempt may already have made the change. So the old configuration is taken from the first
    // attempt, and the new configuration from the successful attempt.
    const { invoke: first } = tries[0] ?? {};
    if (succeeded?.completion === undefined || first === undefined) return [];
    const { to } = succeeded.invoke.value;
    const { from } = first.value;
    if (isSameMembership(from, to)) return [];
    const newVoters = to.voters.filter(
      (node) => !from.voters.includes(node) && !from.learners.includes(node),
    );
    const kinds = kindsOf(causingRequest(tries, succeeded), from);
    return [{ kinds, come: newVoters, fromNs: first.time, toNs: succeeded.completion.time }];
  });
}

/**
 * Returns the request that caused a membership change. Normally that is the successful request. But an
 * earlier request may have made the change without getting a response, for example when a leader removes
 * itself. In that case, returns the last request with an unknown outcome.
 */
function causingRequest(tries: readonly ChangeAttempt[], succeeded: ChangeAttempt): ChangeEvent {
  const { from, to } = succeeded.invoke.value;
  if (!isSameMembership(from, to)) return succeeded.invoke;
  const unknown = tries.findLast(
    ({ invoke, completion }) => completion?.type === 'info' && isSameMembership(invoke.value.to, to),
  );
  return unknown?.invoke ?? succeeded.invoke;
}

function kindsOf({ node: leader, value: { to } }: ChangeEvent, from: Membership): ChangeKind[] {
  if (votersChanged(from, to) > 1) return ['joint'];
  const removed = from.voters.find((node) => !to.voters.includes(node));
  const added = to.voters.find((node) => !from.voters.includes(node));
  if (removed !== undefined && to.learners.includes(removed)) return ['demote'];
  if (removed !== undefined) return removed === leader ? ['remove', 'remove-leader'] : ['remove'];
  if (added === undefined) return [];
  return from.learners.includes(added) ? ['promote'] : ['add'];
}

/** The changes of the configuration that a run saw committed, by the requests and their answers. */
import { isSameMembership, votersChanged } from '../../formats/history/configurations.ts';
import type { ChangeEvent, HistoryEvent, Membership, NodeId } from '../../formats/history/history.ts';
import type { Span } from './periods.ts';

/** `remove-leader`: the removed node led; it counts as `remove`, too. `joint`: several voters at once. */
export type ChangeKind = 'add' | 'remove' | 'remove-leader' | 'demote' | 'promote' | 'joint';

/** All tries for one change, in order. */
export interface Goal {
  readonly step: string;
  readonly tries: readonly Try[];
}

export interface Try {
  readonly invoke: ChangeEvent;
  /** Undefined if the history ends before the answer. */
  readonly completion: ChangeEvent | undefined;
}

/** From the first request to the answer that it is in force. */
export interface CommittedChange extends Span {
  readonly kinds: readonly ChangeKind[];
  /** New voters that were not even learners before. */
  readonly come: readonly NodeId[];
}

export function goalsOf(history: readonly HistoryEvent[]): Goal[] {
  const found = new Map<number, { step: string; tries: Map<number, Try> }>();
  for (const event of history) {
    if (event.f !== 'change-membership') continue;
    const { step, goal, request } = event.value;
    const tries = found.get(goal)?.tries ?? new Map<number, Try>();
    found.set(goal, { step, tries });
    const open = tries.get(request);
    tries.set(
      request,
      open === undefined ? { invoke: event, completion: undefined } : { ...open, completion: event },
    );
  }
  return [...found.values()].map(({ step, tries }) => ({ step, tries: [...tries.values()] }));
}

export function committedChanges(goals: readonly Goal[]): CommittedChange[] {
  return goals.flatMap(({ tries }) => {
    const granted = tries.find(({ completion }) => completion?.type === 'ok');
    // An earlier try may have made the change already, so compare the first configuration with the last one.
    const { invoke: first } = tries[0] ?? {};
    if (granted?.completion === undefined || first === undefined) return [];
    const { to } = granted.invoke.value;
    const { from } = first.value;
    if (isSameMembership(from, to)) return [];
    const come = to.voters.filter((node) => !from.voters.includes(node) && !from.learners.includes(node));
    const kinds = kindsOf(broughtAbout(tries, granted), from);
    return [{ kinds, come, fromNs: first.time, toNs: granted.completion.time }];
  });
}

/**
 * The request that led to the change. If the granted one found it in force already, the last one of unknown
 * outcome has made it: a leader that removes itself may not answer any more.
 */
function broughtAbout(tries: readonly Try[], granted: Try): ChangeEvent {
  const { from, to } = granted.invoke.value;
  if (!isSameMembership(from, to)) return granted.invoke;
  const unknown = tries.findLast(
    ({ invoke, completion }) => completion?.type === 'info' && isSameMembership(invoke.value.to, to),
  );
  return unknown?.invoke ?? granted.invoke;
}

function kindsOf({ node: leader, value: { to } }: ChangeEvent, from: Membership): ChangeKind[] {
  if (votersChanged(from, to) > 1) return ['joint'];
  const gone = from.voters.find((node) => !to.voters.includes(node));
  const come = to.voters.find((node) => !from.voters.includes(node));
  if (gone !== undefined && to.learners.includes(gone)) return ['demote'];
  if (gone !== undefined) return gone === leader ? ['remove', 'remove-leader'] : ['remove'];
  if (come === undefined) return [];
  return from.learners.includes(come) ? ['promote'] : ['add'];
}

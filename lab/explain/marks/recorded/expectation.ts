/** How a node usually reacts to an event. A correct design may differ, so an expectation fails nothing. */
import type { ClaimedStatus, Suspect, RecordedTransition } from './transitions.ts';

export interface Around {
  /** The node's transitions before this one. */
  readonly past: () => readonly RecordedTransition[];
  /** The node's transitions in the same term, up to this one. */
  readonly earlier: () => readonly RecordedTransition[];
  /** Whether the node went on in its role and term for a while, and no transition from this one on passes the test. */
  readonly never: (test: (transition: RecordedTransition) => boolean) => boolean;
}
/** Without a `transition`, the suspect is the given one. */
export type Expectation = (
  transition: RecordedTransition,
  around: Around,
) => Omit<Suspect, 'transition'> | Suspect | false;

/** A design may put off its reaction until a heartbeat. */
export const reactionNs = 150e6;

export const lacks = (what: keyof ClaimedStatus | RegExp, did: string): Omit<Suspect, 'transition'> => ({
  did,
  focus: { lacks: what },
});
export const isBelow = (value: number | undefined, least: number | undefined): boolean =>
  (value ?? NaN) < (least ?? NaN);
export const leads = ({ after }: RecordedTransition): boolean => after.role === 'leader';

/** Whether the node and some of the peers that have responded in these transitions are a majority. */
export function hasMajority(
  { node, after }: RecordedTransition,
  transitions: readonly RecordedTransition[],
  counts: (received: NonNullable<RecordedTransition['received']>) => boolean,
): boolean {
  const asked = transitions.flatMap(({ sent }) => sent.map(({ peer }) => peer));
  const voters = new Set(after.voters ?? [node, ...asked]);
  const peers = transitions.flatMap(({ received }) =>
    received && received.to?.term === after.term && counts(received) ? received.peer : [],
  );
  return [...voters].filter((voter) => voter === node || peers.includes(voter)).length > voters.size / 2;
}

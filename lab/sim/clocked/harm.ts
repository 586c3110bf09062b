/** Harm is what a user of the nodes can see go wrong. Judging it needs no knowledge of their messages or fields. */
import {
  crashed,
  divergence,
  growingState,
  lostWrite,
  staleRead,
  stuck,
  twoLeaders,
  type Impact,
  unsureClients,
  wrongResult,
} from '../../check/rules/impacts.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { AppliedState, Crash, SourceLine, ExceededLimit } from '../../formats/recording/program-run.ts';
import type { Skip } from '../../support/check-outcome.ts';

export const impactOfHarm = {
  'two-leaders': twoLeaders,
  'different-commands': divergence,
  'lost-write': lostWrite,
  'stale-read': staleRead,
  'not-linearizable': wrongResult,
  crash: crashed,
  'no-progress': stuck,
  'too-large': growingState,
  'needless-maybe': unsureClients,
} satisfies Record<string, Impact>;

export interface Harm {
  readonly kind: keyof typeof impactOfHarm;
  /** What was seen, as a sentence. */
  readonly seen: string;
  /** For a key-value service: whether the harm shows in its Raft, and in no code of the service. */
  readonly isInRaft?: boolean;
  /** The line of a panic. */
  readonly at?: SourceLine | undefined;
  /** Where it was seen: the term that a node leads, the index that it has applied, or the key that it has read. */
  readonly witness?: Partial<AppliedState & { readonly term: number }>;
}

/** Why a run ended early. At most one field is set. */
export interface EarlyEnd {
  readonly harm?: Harm;
  readonly limit?: ExceededLimit;
  /** The lab cannot run or judge this design. */
  readonly unsupported?: Skip;
}

export function isSameHarm(one: Harm, other: Harm | undefined): boolean {
  return one.kind === other?.kind && one.at?.file === other.at?.file && one.at?.line === other.at?.line;
}

export function crashHarm({ node, message, stack, isHang }: Crash): Harm {
  const reason = message.replace(/^fatal error: /, '').replace(/\.$/, '');
  // The lab's service exits, as the course's tester does, if it gets the entries in the wrong order.
  const ends = /^(?:apply|Start returned)/.test(reason) ? 'stops its service' : 'crashes';
  return {
    kind: 'crash',
    seen: `${node} ${isHang === true ? 'hangs' : ends}${reason && `: ${reason}`}.`,
    at: stack?.frames[0],
    witness: { node },
  };
}

/** Each write has a value of its own, unless its line gives one. */
export interface RecordedWrite {
  readonly node: { readonly id: NodeId };
  readonly key: string;
  readonly value: string;
  /** The writes of the same key that had been acknowledged when this one was sent. */
  readonly replaces: readonly RecordedWrite[];
  outcome: 'open' | 'acknowledged' | 'rejected' | 'unknown';
  /** The node whose read has first returned the value. */
  seenAt?: NodeId;
}

interface Read {
  readonly node: NodeId;
  readonly value: unknown;
  /** Of the writes that had been acknowledged or read when the read was sent, the one that was sent last. */
  readonly latest: RecordedWrite | undefined;
  /** Whether the node had caught up with a leader. Otherwise, a write that the read misses may still be in the log. */
  readonly isSettled: boolean;
}

/** @param writes all writes of the read's key */
export function harmOfRead(
  { node, value, latest, isSettled }: Read,
  writes: readonly RecordedWrite[],
): Harm | undefined {
  const sources = writes.filter(
    (write) => write.value === value && latest?.replaces.includes(write) !== true,
  );
  const write = sources[0] ?? latest;
  if (write === undefined || sources.some(({ outcome }) => outcome !== 'rejected')) return undefined;
  const isLost = write === latest;
  const witness = { node, key: write.key };
  if (isLost && !isSettled) {
    const known =
      write.outcome === 'acknowledged'
        ? `${write.node.id} has acknowledged`
        : `A read at ${write.seenAt} has found`;
    return {
      kind: 'stale-read',
      seen: `${known} the write of ${write.key}, but a later read at ${node} misses it.`,
      witness,
    };
  }
  if (isLost && write.outcome !== 'acknowledged')
    return {
      kind: 'different-commands',
      seen: `A read at ${write.seenAt} has found the write of ${write.key}, but a later read at ${node} misses it.`,
      witness,
    };
  return {
    kind: isLost ? 'lost-write' : 'different-commands',
    seen: `${write.node.id} has ${write.outcome} the write of ${write.key}, but a later read ${isLost ? 'misses' : 'finds'} it.`,
    witness,
  };
}

/** Compares what the nodes report with all that any of them has reported before. */
export class SafetyMonitor {
  readonly #leaders = new Map<number, NodeId>();
  readonly #states = new Map<number, AppliedState>();

  seeLeader(node: NodeId, term: number): Harm | undefined {
    const first = this.#leaders.get(term) ?? node;
    this.#leaders.set(term, first);
    return first === node
      ? undefined
      : {
          kind: 'two-leaders',
          seen: `${first} and ${node} both lead term ${term}.`,
          witness: { node, term },
        };
  }

  seeState(state: AppliedState): Harm | undefined {
    const first = this.#states.get(state.index) ?? state;
    this.#states.set(state.index, first);
    return first.hash === state.hash
      ? undefined
      : { kind: 'different-commands', seen: describeDifference(first, state), witness: state };
  }
}

function describeDifference(first: AppliedState, { node, index, key }: AppliedState): string {
  const earlier = first.node === node ? 'it' : first.node;
  return key === '' || first.key === '' || key === first.key
    ? `At index ${index} or before, ${node} applies another command than ${earlier} has applied.`
    : `At index ${index}, ${node} applies the command for ${key}, although ${earlier} has applied the one for ${first.key}.`;
}

import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import type { PartialPoll } from '../facts/polls.ts';
import { MessageIndex, type RpcExchange } from '../invariants/messages/message-index.ts';
import type { ProgressState } from './progress-state.ts';
import { silentNs } from './promptness.ts';

/** A progress check that has ended, with the parts of its run that can explain a stall. */
export interface CheckView {
  readonly facts: Facts;
  readonly check: ProgressState;
  /** From the start of the check to its end, or to the end of the run. */
  readonly span: Span;
  /** The voters that had stopped responding when the check ended. */
  readonly silent: readonly NodeId[];
  /** Returns the RPCs from the start of the run to the end of the check, or none if the capture has a gap. */
  readonly exchanges: () => readonly RpcExchange[];
}

export function viewOf(facts: Facts, check: ProgressState): CheckView {
  const span = { fromNs: check.start.time, toNs: check.end?.time ?? facts.endNs };
  const capture = (): readonly RpcExchange[] => {
    const index = MessageIndex.of(facts.messages?.filter(({ time }) => time <= span.toNs) ?? []);
    return index.hasGap ? [] : index.exchanges;
  };
  let exchanges: readonly RpcExchange[] | undefined;
  return {
    facts,
    check,
    span,
    silent: silentVoters(check, span, facts),
    exchanges: () => (exchanges ??= capture()),
  };
}

/** A store without terms may report no status at all, so its silence means nothing. */
function silentVoters(check: ProgressState, span: Span, facts: Facts): NodeId[] {
  const { voters, hasTerms, goal, statuses } = check;
  if (!hasTerms || goal === 'done') return [];
  const respondedNs = (node: NodeId): number =>
    Math.max(span.fromNs, statuses.get(node)?.time ?? 0, lastPartialPoll(node, span, facts)?.answeredNs ?? 0);
  return voters.filter((node) => respondedNs(node) < span.toNs - silentNs);
}

/** Returns the node's last status without a term, as a store reports that has lost its state. */
export function lastPartialPoll(id: NodeId, { fromNs, toNs }: Span, facts: Facts): PartialPoll | undefined {
  return facts.partialPolls.findLast(
    ({ node, answeredNs }) => node === id && answeredNs >= fromNs && answeredNs <= toNs,
  );
}

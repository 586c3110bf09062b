/** Collects what a run shows about one progress check, and words the evidence against it. */
import { appliedIn, type ProgressState } from './progress-state.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { listed, seconds } from '../format.ts';
import type { RaftRuleName } from '../rules/rules.ts';
import { MessageIndex, type RpcExchange } from '../invariants/messages/message-index.ts';
import type { Evidence } from '../property.ts';
import { silentNs } from './promptness.ts';

export interface CheckView {
  readonly facts: Facts;
  readonly phase: ProgressState;
  readonly span: Span;
  /** The voters that had stopped responding when the phase ended. */
  readonly silent: readonly NodeId[];
  /** Returns the RPCs from the start of the run to the end of the phase, or none if the capture has a gap. */
  readonly exchanges: () => readonly RpcExchange[];
}

export function viewOf(facts: Facts, phase: ProgressState): CheckView {
  const span = { fromNs: phase.start.time, toNs: phase.end?.time ?? facts.endNs };
  const capture = (): readonly RpcExchange[] => {
    const index = MessageIndex.of(facts.messages?.filter(({ time }) => time <= span.toNs) ?? []);
    return index.hasGap ? [] : index.exchanges;
  };
  let exchanges: readonly RpcExchange[] | undefined;
  return {
    facts,
    phase,
    span,
    silent: phase.voters.filter(
      (node) =>
        phase.hasTerms &&
        phase.goal !== 'done' &&
        (phase.statuses.get(node)?.time ?? span.fromNs) < span.toNs - silentNs,
    ),
    exchanges: () => (exchanges ??= capture()),
  };
}

/** What the captured messages add to a failure. `node` is the one that violated `rule`. */
export interface Diagnosis {
  readonly rule?: RaftRuleName;
  readonly node?: NodeId;
  readonly details?: readonly string[];
}

export interface Explanation extends Diagnosis {
  readonly expected: string;
  readonly actual: string;
}

export function evidenceOf({ phase, span, silent }: CheckView, explanation: Explanation): Evidence {
  const { expected, actual, rule, node = '', details = [] } = explanation;
  const { start, end, statuses } = phase;
  const states = [...new Set([...phase.voters, ...phase.lagging])].flatMap((voter) => {
    if (silent.includes(voter)) return `${voter} no longer responded to GET /status`;
    const [status, applied] = [phase.status(voter), appliedIn(statuses.get(voter))];
    const index = applied === undefined ? '' : `, applied up to ${applied}`;
    return status === undefined ? [] : `${voter}: ${status.role} in term ${status.term}${index}`;
  });
  const cuts = phase.majority?.cuts.map((ends) => ends.join('–')) ?? [];
  const who =
    cuts.length === 0
      ? 'a connected majority without faults or load'
      : `which could elect a leader despite a partial partition and had no load`;
  return {
    summary: `Expected ${listed(phase.nodes)}, ${who} from ${seconds(span.fromNs)} to ${seconds(span.toNs)}, to ${expected}, but ${actual}.`,
    events: [start, statuses.get(node), end].flatMap((event) => event?.index ?? []),
    // The diagnoses assume that all these nodes reach each other.
    details:
      cuts.length === 0 ? [...details, ...states] : [`Partial partition: ${listed(cuts)} cut.`, ...states],
    // A node that hangs seems to violate every rule.
    ...(rule !== undefined && silent.length === 0 && cuts.length === 0 && { rule }),
  };
}

/**
 * Writes the faults of a history as lines of a scenario. Another run has other leaders, so the lines refer to nodes by
 * their roles. They only approximate the run: whether they fail too shows when they are executed.
 */
import type { Facts } from '../../check/facts/facts.ts';
import type { StepTimes } from '../../check/facts/steps.ts';
import { nsPerMs } from '../../check/format.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { faultTraits } from '../../formats/plan/plan.ts';
import { endingOf, type Ending } from '../../scenario/effects.ts';
import { duration } from './draft.ts';
import { faultLines, revertingLines, type Naming } from './fault-lines.ts';

/** What a step did between two times. */
interface Passage {
  readonly fromNs: number;
  readonly toNs: number;
  readonly lines: readonly string[];
  /** The protocol event at which it began. */
  readonly event?: string | undefined;
}

/** A shorter pause is no longer than the lab needs for a line. */
const sleepMsMin = 5;
/** An event may come this much later than it did in the history. */
const eventSlackMs = 1_000;
const alphabet = 'abcdefghijklmnop';

/** @param steps the faults to write. Each pause between them is shortened to `sleepMsMax`. */
export function linesOfHistory(
  facts: Facts,
  steps: readonly StepTimes[],
  untilNs: number,
  sleepMsMax = Infinity,
): string[] {
  const { nodes, voters } = facts.plan;
  const firstNs = steps[0]?.times[0] ?? untilNs;
  const firstLeader = leaderAt(facts, firstNs);
  const letterOf = (node: NodeId): string => alphabet.charAt(nodes.indexOf(node));
  const roleOf = (node: NodeId): string =>
    !voters.includes(node) ? 'spare' : node === firstLeader ? 'leader' : 'follower';
  const lines = nodes.map((node) => `let ${letterOf(node)} = ${roleOf(node)}`);
  const passages = steps.flatMap((step, at) => passagesOf(step, at + 1, steps, letterOf));
  let nowNs = facts.phases.get('faults')?.fromNs ?? 0;
  const endNs = Math.min(untilNs, facts.phases.get('faults')?.toNs ?? Infinity);
  const inOrder = passages
    .filter(({ fromNs, lines }) => fromNs <= endNs && lines.length > 0)
    .toSorted((a, b) => a.fromNs - b.fromNs);
  for (const { fromNs, toNs, event, lines: own } of [...inOrder, { fromNs: endNs, toNs: endNs, lines: [] }]) {
    const gapMs = Math.min(sleepMsMax, Math.max(0, (fromNs - nowNs) / nsPerMs));
    if (event !== undefined) lines.push(`try wait ${event} within ${duration(gapMs + eventSlackMs)}`);
    else if (gapMs >= sleepMsMin) lines.push(`sleep ${duration(gapMs)}`);
    lines.push(...own);
    nowNs = Math.max(nowNs, toNs);
  }
  return lines;
}

/** Returns the beginning and the end of the step with this number. */
function passagesOf(
  step: StepTimes,
  number: number,
  all: readonly StepTimes[],
  letterOf: (node: NodeId) => string,
): Passage[] {
  const {
    fault,
    nodes,
    times: [beginsNs, activeNs, endsNs, overNs],
    last,
  } = step;
  const { trigger } = last.value;
  const roles = new Map<NodeId | undefined, string>([
    [trigger?.node, 'sender'],
    [trigger?.peer, 'receiver'],
  ]);
  roles.delete(undefined);
  const ending = verbThatEnds(step);
  const followsLeader = fault.target === 'leader' && fault.kind !== 'membership';
  const wordFor = (node: NodeId): string => {
    const role = roles.get(node);
    if (role !== undefined) return `${role}${number}`;
    return followsLeader && node === nodes[0] ? 'leader' : letterOf(node);
  };
  const name: Naming = (some) => some.map(wordFor).join(' ');
  const bindings = [...roles.values()].map((role) => `let ${role}${number} = ${role}`);
  const begin = { fromNs: beginsNs, event: trigger?.name };
  if (ending === undefined)
    return [
      {
        ...begin,
        toNs: fault.kind === 'quiet' ? overNs : beginsNs,
        lines: [...bindings, ...faultLines(step, name)],
      },
      { fromNs: endsNs, toNs: endsNs, lines: revertingLines(step, name) },
    ];
  // The plain verb would also end the faults that go on.
  const needsLabel = all.some(
    (other) =>
      (ending === 'end' || verbThatEnds(other) === ending) &&
      other.times[0] < endsNs &&
      other.times[2] > endsNs,
  );
  const label = `fault${number}`;
  const lines = faultLines(step, name).map((line) => (needsLabel ? `${line} as ${label}` : line));
  return [
    { ...begin, toNs: activeNs, lines: [...bindings, ...lines] },
    { fromNs: endsNs, toNs: overNs, lines: [needsLabel ? `end ${label}` : ending] },
  ];
}

function verbThatEnds({ fault }: StepTimes): Ending | undefined {
  return fault.kind === 'quiet' || faultTraits[fault.kind].ending === 'instant' ? undefined : endingOf(fault);
}

/** Returns the voter that last reported itself as the leader, or else any. */
function leaderAt({ history, plan: { voters } }: Facts, atNs: number): NodeId | undefined {
  const statuses = history.filter((event) => event.f === 'status' || event.f === 'partial-status');
  return (
    statuses.findLast(
      ({ time, node, value }) => time <= atNs && value.status.role === 'leader' && voters.includes(node),
    )?.node ?? voters[0]
  );
}

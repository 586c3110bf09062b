/** Checks the invariants that `ProgressCheck` and `Leadership` state, after every event of random histories. */
import { expect, test } from '@jest/globals';
import type { HistoryEvent } from '../../formats/history/history.ts';
import type { ProgressCheck } from './progress-check.ts';
import { ProgressTracker } from './progress-tracker.ts';
import { randomCheck } from './testdata/random-checks.ts';

function stateOf({ nodes, sinceNs, term, leaders, end, outcome, goal }: ProgressCheck) {
  return { nodes, sinceNs, term, leaders: [...leaders], end, outcome, goal };
}

/** Returns the names of the invariants that do not hold after the event. */
function violated(check: ProgressCheck, before: ReturnType<typeof stateOf>, event: HistoryEvent): string[] {
  const { majority, nodes, voters, lagging, sinceNs, term, leaders, targetIndex, outcome, goal, end } = check;
  const isNewTerm = term > before.term;
  const invariants = {
    sameNodes: nodes.join() === before.nodes.join(),
    amongMembers: [...voters, ...lagging].every((node) => majority.members.includes(node)),
    amongNodes: majority.members.every((node) => nodes.includes(node)),
    since: check.start.time <= before.sinceNs && before.sinceNs <= sinceNs && sinceNs <= event.time,
    term: term >= before.term && leaders.keys().every((led) => led <= term),
    sameLeaders: before.leaders.every(([led, node]) => leaders.get(led) === node),
    writeOfTerm: !isNewTerm || check.writtenNs === undefined,
    targetOfTerm: !isNewTerm || targetIndex === undefined || ('node' in event && event.node === check.leader),
    lagsBehindTarget: lagging.length === 0 || targetIndex !== undefined,
    openUntilEnd: end !== undefined || outcome === 'open',
    final:
      before.end === undefined || (end === before.end && outcome === before.outcome && goal === before.goal),
    met: outcome !== 'met' || goal === 'done',
    stalled:
      outcome !== 'stalled' ||
      end !== event ||
      (goal !== 'done' && event.time - sinceNs >= check.limitMs * 1e6),
  };
  return Object.entries(invariants).flatMap(([name, holds]) => (holds ? [] : name));
}

test('the invariants hold after every event, whatever the outcome', () => {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= 200; seed += 1) {
    const { plan, history } = randomCheck(seed);
    const tracker = new ProgressTracker(plan);
    const broken = history.flatMap((event) => {
      const [check] = tracker.checks;
      const before = check && stateOf(check);
      tracker.take(event);
      return check === undefined || before === undefined ? [] : violated(check, before, event);
    });
    expect({ seed, broken }).toEqual({ seed, broken: [] });
    for (const { outcome } of tracker.checks) outcomes.add(outcome);
  }
  expect(outcomes).toEqual(new Set(['met', 'stalled', 'advice', 'void', 'open']));
});

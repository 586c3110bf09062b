/** Gives a voter that is behind the commit index a fixed time to catch up. */
import type { Facts } from '../../check/facts/facts.ts';
import { inconclusive, type Check } from '../../check/property.ts';
import { nsPerMs, seconds } from '../../check/format.ts';
import { lateUnlessProgressing, recoveryLimitMs } from './slow-progress.ts';
import { laggingVoters } from '../../check/properties/status/reaches-commit.ts';

export function behindCommit(facts: Facts): Check {
  // A voter may have been added by the last membership change, and its time does not start before that.
  const changedNs = Math.max(0, ...facts.tries.map(({ invoke, completion }) => (completion ?? invoke).time));
  return laggingVoters(facts, ({ last, highest, description, events }) => {
    const fromNs = Math.max(facts.phases.get('recover')?.fromNs ?? 0, highest.answeredNs, changedNs);
    const [elapsedNs, limitNs] = [last.askedNs - fromNs, recoveryLimitMs(facts) * nsPerMs];
    if (elapsedNs < limitNs)
      return inconclusive(
        'liveness',
        `${description}; the run ended ${seconds(Math.max(0, elapsedNs))} later, too early to tell whether ${last.node} catches up. Run longer.`,
        events,
      );
    const summary = `Expected every voter to apply all committed entries within ${seconds(limitNs)} of the heal, but ${description}.`;
    return lateUnlessProgressing(facts, [last.node], { fromNs, toNs: last.answeredNs }, limitNs, {
      summary,
      events,
    });
  });
}

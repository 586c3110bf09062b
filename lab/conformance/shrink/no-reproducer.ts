/** Explains why a run has no reproducer. */
import { describeSkip } from '../../support/check-outcome.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { Unshrinkable } from './failed-run.ts';
import type { NotFound } from './find-reproducer.ts';
import { confirmingReplays } from './shrink.ts';

export type NoReproducer =
  | { readonly reason: Unshrinkable }
  | {
      readonly reason: 'interrupted' | 'time-limit' | 'not-reproduced';
      /**
       * The names of the violations that the search tried to reproduce. The run's main violation comes first.
       */
      readonly violations: readonly CheckName[];
      readonly search: NotFound;
    };

const explanations: Readonly<Record<NoReproducer['reason'], string>> = {
  'not-failed': 'the run did not fail.',
  'no-messages': 'the run has no captured messages between its nodes (docs/reference/rpc.md).',
  'needs-cluster': 'the failed property concerns the whole cluster, and a reproducer runs a single node.',
  interrupted: 'the search was interrupted.',
  'time-limit': 'the time limit was reached. "replay --shrink --for 5m" searches for longer.',
  'not-reproduced': 'no test case and no part of the run reliably shows the same violation on a single node.',
};

/** Returns a sentence with the reason, followed by indented lines with the statistics of the search. */
export function describeNoReproducer(outcome: NoReproducer): string {
  const details = 'search' in outcome ? detailsOf(outcome.violations, outcome.search) : [];
  return [`No reproducer: ${explanations[outcome.reason]}`, ...details.map((line) => `  ${line}`)].join('\n');
}

function detailsOf([main]: readonly CheckName[], search: NotFound): readonly string[] {
  const { tried, unconfirmed, inconclusive, overloadedReplays, otherViolations, skippedDiskFaults } = search;
  return [
    `Candidates replayed in search of "${main}": ${tried}.`,
    unconfirmed > 0 &&
      `Candidates that showed the violation, but did not repeat it in ${confirmingReplays} consecutive replays: ${unconfirmed}.`,
    inconclusive > 0 && `Inconclusive: ${inconclusive}.`,
    overloadedReplays > 0 &&
      `Replays discarded because the machine was overloaded: ${overloadedReplays}. Try again when the machine is less busy.`,
    otherViolations.length > 0 &&
      `Other violations were seen, which the "rules" command may show: ${otherViolations.join(', ')}.`,
    skippedDiskFaults !== undefined && `Some were skipped: ${describeSkip(skippedDiskFaults)}`,
  ].filter((line) => line !== false);
}

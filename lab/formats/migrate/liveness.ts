/**
 * Runs that were recorded up to version 0.8 have no progress checks, so their histories cannot decide liveness. Such
 * a run keeps the liveness results that were stored with it.
 */
import type { HistoryEvent } from '../history/history.ts';

/** The properties that only progress checks can decide. */
const needProgressChecks = ['converges', 'recovers', 'available', 'every-voter-counts'];

const lost = {
  verdict: 'undecided',
  concern: 'liveness',
  evidence: [
    {
      summary:
        'This run was recorded without progress checks, so only its results.json can say whether it made progress, and that file was missing or corrupt. Restore the file, or run the test again.',
      events: [],
    },
  ],
} as const;

/**
 * Returns the results that the history of a run cannot give again.
 * @param stored the properties in the run's `results.json`. Without them, liveness is undecided.
 */
export function storedLiveness<Result extends { readonly concern: string }>(
  history: readonly HistoryEvent[],
  stored: readonly Result[] | undefined,
): readonly (Result | (typeof lost & { readonly name: string }))[] {
  if (history.some(({ f, value }) => f === 'setup' && value.checksProgress === true)) return [];
  return (
    stored?.filter(({ concern }) => concern === 'liveness') ??
    needProgressChecks.map((name) => ({ name, ...lost }))
  );
}

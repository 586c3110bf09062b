/**
 * Runs in virtual time, from seeds: the reference passes, the same seed is the same run, and wrong nodes are
 * found.
 */
import { describe, expect, test } from '@jest/globals';
import { runCampaign } from './campaign/campaign.ts';
import { simulate } from './sim-run.ts';

const short = { nodes: 5, durationMs: 12_000, rate: 40 };
const limitMs = 600_000;

describe('a run in virtual time', () => {
  test(
    'is the same for the same seed, to the last event, and another for another',
    async () => {
      const once = await simulate({ seed: 7, ...short });
      const again = await simulate({ seed: 7, ...short });
      const other = await simulate({ seed: 8, ...short });
      expect(again.digest).toBe(once.digest);
      expect(again.history).toEqual(once.history);
      expect(other.digest).not.toBe(once.digest);
    },
    limitMs,
  );

  test(
    'passes, with clients served and leaders lost',
    async () => {
      for (const seed of [1, 2, 3, 4]) {
        const outcome = await simulate({ seed, ...short });
        expect({ seed, finding: outcome.finding }).toEqual({ seed, finding: undefined });
        expect(outcome.counts.operationsAnswered).toBeGreaterThan(100);
        expect(outcome.counts.elections).toBeGreaterThan(0);
        expect(outcome.virtualSeconds).toBeGreaterThan(12);
      }
    },
    limitMs,
  );
});

describe('a campaign', () => {
  const options = {
    ...short,
    firstSeed: 1,
    seeds: 3,
    workers: 1,
    signal: new AbortController().signal,
    say: () => undefined,
  };
  const replay = (seed: number) => `again ${seed}`;

  test(
    'adds up its runs, and is undecided while something was never seen',
    async () => {
      const result = await runCampaign({ ...options, mutant: undefined }, replay);
      expect(result).toMatchObject({ runs: 3, failed: 0, undecided: 0, failures: [] });
      expect(result.counters.operationsAnswered).toBeGreaterThan(300);
      // Three short runs have not seen everything, and say so.
      expect(result.neverSeen).not.toEqual([]);
      expect(result.exitCode).toBe(3);
    },
    limitMs,
  );

  test(
    'fails if a run fails, and says how to run it again',
    async () => {
      const result = await runCampaign({ ...options, mutant: 'commits-what-anyone-holds' }, replay);
      expect(result.exitCode).toBe(1);
      expect(result.failed).toBeGreaterThan(0);
      const [failure] = result.failures;
      expect(failure?.replay).toBe(`again ${failure?.seed ?? NaN}`);
      expect(failure?.message).not.toBe('');
    },
    limitMs,
  );
});

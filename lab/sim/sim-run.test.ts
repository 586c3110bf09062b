/**
 * Tests that simulated runs are deterministic, that the reference node passes, and that a campaign reports a
 * mutant.
 */
import { describe, expect, test } from '@jest/globals';
import { runCampaign } from './campaign/campaign.ts';
import { simulate } from './sim-run.ts';

const short = { nodes: 5, durationMs: 12_000, rate: 40 };
const limitMs = 600_000;

describe('a run in virtual time', () => {
  test(
    'is identical for the same seed, and differs for another seed',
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
    'passes for the reference node, with successful operations and elections',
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
    logLine: () => undefined,
  };
  const replay = (seed: number) => `again ${seed}`;

  test(
    'sums the counters of its runs, and is inconclusive if any stays at zero',
    async () => {
      const result = await runCampaign({ ...options, mutant: undefined }, replay);
      expect(result).toMatchObject({ runs: 3, failed: 0, undecided: 0, failures: [] });
      expect(result.counters.operationsAnswered).toBeGreaterThan(300);
      // Three short runs cannot cover every kind of event.
      expect(result.neverSeen).not.toEqual([]);
      expect(result.exitCode).toBe(3);
    },
    limitMs,
  );

  test(
    'fails if a run fails, and gives the replay command',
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

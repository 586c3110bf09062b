/** Tests that simulated runs are deterministic, and that the reference node passes. */
import { describe, expect, test } from '@jest/globals';
import { simulate } from './sim-run.ts';

const short = { nodes: 5, durationMs: 12_000, rate: 40 };

describe('a run in virtual time', () => {
  test('is identical for the same seed, and differs for another seed', async () => {
    const once = await simulate({ seed: 7, ...short });
    const again = await simulate({ seed: 7, ...short });
    const other = await simulate({ seed: 8, ...short });
    expect(again.digest).toBe(once.digest);
    expect(again.history).toEqual(once.history);
    expect(other.digest).not.toBe(once.digest);
  });

  test('passes for the reference node, with successful operations and elections', async () => {
    for (const seed of [1, 2, 3, 4]) {
      const outcome = await simulate({ seed, ...short });
      expect({ seed, finding: outcome.finding }).toEqual({ seed, finding: undefined });
      expect(outcome.counts.operationsAnswered).toBeGreaterThan(100);
      expect(outcome.counts.elections).toBeGreaterThan(0);
      expect(outcome.virtualSeconds).toBeGreaterThan(12);
    }
  });
});

/** Shared by `fuzz-stage.system.test.ts` and `fuzz-stage.soak.test.ts`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { nodeSpec } from '../../../../cluster/node-spec.ts';
import { buildNode } from '../../../../prepare/build-node.ts';
import type { StageContext } from '../../../../stages/stage.ts';
import { testbedOf } from '../../../../stages/testbed/build-testbed.ts';
import { retryIf, retryTest } from '../../../../support/testing/retry-test.ts';
import { fuzzStage } from '../fuzz-stage.ts';
import type { FuzzSummary } from '../fuzz-summary.ts';

/** For a search that ends at its first failure. */
export const searchMsMax = 300_000;

const out = mkdtempSync(join(tmpdir(), 'raft-lab-fuzz-'));
export const file = join(out, 'small-test.json');
afterAll(() => rmSync(out, { recursive: true }));

export async function fuzz(
  ms: number,
  mutant?: string,
  context?: Partial<StageContext>,
): Promise<FuzzSummary> {
  const node = await buildNode(nodeSpec({ cluster: 'process', mutant }));
  return fuzzStage(await testbedOf(node), { out, signal: new AbortController().signal, ...context }, out, {
    ms,
    firstSeed: 1,
  });
}

export function testReferenceFor(ms: number): void {
  test('the reference node passes, under faults that its messages trigger', () =>
    retryTest(3, async () => {
      const summary = await fuzz(ms);
      expect(summary).toMatchObject({ failure: undefined, skippedFaults: [] });
      retryIf(!('examined' in summary && 'stepsAtEvents' in summary.examined), JSON.stringify(summary));
    }));
}

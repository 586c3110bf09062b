/** Runs the test cases against a store with local reads, in virtual time. */
import { expect, test } from '@jest/globals';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import type { LocalReads } from '../../formats/history/history.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { localReaders } from '../testdata/local-reads.ts';
import { asStore } from '../testdata/as-store.ts';

async function failedCases(reader: LocalReads, localReads: LocalReads | undefined, names?: string) {
  const results = await runCasesInVirtualTime({
    seed: 1,
    mutant: localReaders[reader],
    cases: selectCases(names),
    wrapCluster: (cluster) => asStore(cluster, { localReads }),
  });
  return results.filter(({ outcome }) => outcome === 'failed');
}

test.each(['all', 'followers'] as const)(
  'local reads at %s fail test cases only if undeclared',
  async (reader) => {
    expect(await failedCases(reader, reader)).toEqual([]);
    expect(await failedCases(reader, undefined, 'follower-does-not-read-alone')).toHaveLength(1);
  },
);

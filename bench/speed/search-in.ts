/**
 * The child process of `episodes.ts`: `search-in.ts CHECKOUT ADAPTER OUT FIRST_SEED SEEDS MS` runs random episodes with
 * the code of a checkout, and prints a `SearchCounts`. The command line would play the handwritten scenarios first,
 * which are shorter, and which 4b30e0a2 does not have.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as BuildNode from '../../lab/prepare/build-node.ts';
import type * as FindNode from '../../lab/prepare/find-node.ts';
import type * as ClusterSearch from '../../lab/stages/search/cluster-search.ts';
import type * as SearchRuns from '../../lab/stages/search/search-runs.ts';

/** What the episodes that passed in time have done. */
export interface SearchCounts {
  episodes: number;
  operations: number;
  faults: number;
  /** The runs that failed or were inconclusive. */
  others: number;
}

const [checkout = '', adapter, out = '', ...numbers] = process.argv.slice(2);
const [firstSeed, seeds, ms = Infinity] = numbers.map(Number);
const load = (path: string): Promise<unknown> => import(pathToFileURL(join(checkout, 'lab', path)).href);
const { findNode } = (await load('prepare/find-node.ts')) as typeof FindNode;
const { buildNode } = (await load('prepare/build-node.ts')) as typeof BuildNode;
const { clusterSearcher } = (await load('stages/search/cluster-search.ts')) as typeof ClusterSearch;
const { searchRuns } = (await load('stages/search/search-runs.ts')) as typeof SearchRuns;

const node = await buildNode(await findNode({ adapter }));
const { signal } = new AbortController();
const search = { firstSeed, seeds, ms, shrink: false };
// The set-up counts, because the versions start their own clocks at different moments.
const endMs = performance.now() + ms;
const searcher = await clusterSearcher(node, { out, signal, stopsAtFailure: false }, search);
const counts: SearchCounts = { episodes: 0, operations: 0, faults: 0, others: 0 };
const runSeed = searcher.run.bind(searcher);
searcher.run = async (seed, slot) => {
  const run = await runSeed(seed, slot);
  if (run === undefined || performance.now() > endMs) return run;
  if (run.verdict !== 'pass') counts.others += 1;
  else {
    counts.episodes += run.episodes ?? 1;
    counts.operations += run.examined.operations ?? 0;
    counts.faults += run.examined.steps ?? 0;
  }
  return run;
};
await searchRuns(searcher, search, signal);
process.stdout.write(`${JSON.stringify(counts)}\n`);

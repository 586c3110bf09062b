/** The episodes that the core of a search has beside its handwritten scenarios. Even a slow store, which gets few episodes, has these. */
import { aimedRounds } from '../../../scenario/generate/aimed-rounds.ts';
import { allows, type EpisodeAim } from '../../../scenario/generate/limits.ts';
import { named, type CoreScenario } from './core-plans.ts';
import { episodePlan, type EpisodePlanLimits } from './episode-plan.ts';
import { defaultTimes } from './generate-plan.ts';

interface Aimed {
  readonly name: string;
  readonly aim: EpisodeAim;
  /** By default, the size of most clusters. */
  readonly nodes?: number;
  readonly limits?: Pick<EpisodePlanLimits, 'rate' | 'compactEvery' | 'rounds'>;
}

const usual: readonly Aimed[] = [
  { name: 'race/partitions', aim: 'partitions' },
  { name: 'race/pauses', aim: 'pauses' },
  { name: 'race/crashes', aim: 'crashes' },
  { name: 'race/learner', aim: 'learner' },
  { name: 'race/elections', aim: 'elections' },
  // A snapshot from the leader would replace what a kill has spoilt.
  { name: 'race/maintenance', aim: 'maintenance', limits: { rate: 100, compactEvery: 10_000 } },
  { name: 'failed-requests', aim: 'failed-requests', limits: { rounds: 1 } },
];

/** Only four and five voters have many shapes of partial partition, and one episode has about six. */
const partial = [4, 5, 4, 5, 4, 5, 5].map((nodes, at): Aimed => ({
  name: `partial-partitions/${at + 1}`,
  aim: 'partial-partitions',
  nodes,
}));

/** With longer election timeouts, one round takes as long as several handwritten scenarios. */
const slowAboveMs = 2_000;

/**
 * @param voters the size of most clusters
 * @param survivesPartialPartitions whether the store declares it. No other can fail by a stall under them.
 */
export function aimedEpisodes(
  limits: EpisodePlanLimits,
  voters: number,
  survivesPartialPartitions: boolean,
): CoreScenario[] {
  if (limits.latencyMsMax === undefined) return [];
  const rounds = (limits.times ?? defaultTimes).electionMs[1] > slowAboveMs ? 1 : 2;
  return [...usual, ...(survivesPartialPartitions ? partial : [])].flatMap(
    ({ name, aim, nodes = voters, limits: special }) => {
      const fits = nodes >= 3 && (nodes === voters || limits.sizes?.includes(nodes) !== false);
      if (!fits || !allows(limits, nodes, aimedRounds[aim])) return [];
      const own = {
        ...limits,
        aim,
        rate: 2,
        sizes: [nodes],
        rounds,
        openings: false,
        largeValues: false,
        ...special,
      };
      return { name, planOf: (seed) => named(name, episodePlan(own, seed)) };
    },
  );
}

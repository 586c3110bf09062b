/**
 * Predicts how long a search on real clusters and the stage after it will take. The constants are fitted to
 * `bench/stores`. A forecast only informs the user, and decides nothing.
 */
import { planOptionsForAdapter } from '../../adapters/load-adapter.ts';
import type { NodeSpec } from '../../cluster/node-spec.ts';
import { defaultTimes } from '../../formats/plan/generate/generate-plan.ts';
import { thisMachine } from '../../os/limits/machine.ts';
import type { ClusterPool } from '../pool/cluster-pool.ts';
import { steadyLoadMs } from '../cluster/steady-plan.ts';
import { episodesMin, type Agenda } from './agenda.ts';
import { Pace } from './pace.ts';
import type { SearchTime } from './search-time.ts';
import { sequenceMax } from './sequence.ts';

interface Parts {
  readonly pool: Pick<ClusterPool, 'running' | 'peak' | 'isSerial' | 'limitedBy'>;
  readonly pace: Pace;
  readonly time: Pick<SearchTime, 'isLimited' | 'leftMs' | 'spentMs'>;
  /** The required episodes, as far as they are known before a cluster has formed. */
  readonly owed: number;
  /** Whether the stage `cluster` follows. */
  readonly precedesRun: boolean;
}

type Work = Pick<Agenda, 'owed'> | undefined;

/** A random episode takes about as long as this many scenarios. The search ends with one. */
const scenariosPerEpisode = 4;
/** The stage `cluster` takes its load's time, and that of this many episodes. */
const laterRun = { ms: steadyLoadMs, episodes: 5 };
/** The first estimate comes this long after the start of the command, even if the pool is still growing. */
const estimateByMs = 100_000;
/** A pool has about its final size after this long. */
const growthMs = 40_000;
/** Until then, the pool is expected to reach this many clusters for each core. */
const clustersPerCore = 5;
/** About what the core and the random episodes of a store add up to. */
const usualEpisodes = 55;

export class Forecast {
  readonly #parts: Parts;
  readonly #nowMs: () => number;
  readonly #beganMs: number;
  /** When an episode was last waiting for a cluster. */
  #owedMs: number;

  constructor(parts: Parts, nowMs = (): number => performance.now()) {
    this.#parts = parts;
    this.#nowMs = nowMs;
    this.#owedMs = this.#beganMs = nowMs();
  }

  get isMeasured(): boolean {
    return (
      this.#parts.pace.aloneMs !== undefined && (this.#ageMs >= growthMs || this.#nowMs() >= estimateByMs)
    );
  }

  /** Returns how much longer the search will take. */
  searchMs(work: Work): number {
    const { pace, time } = this.#parts;
    if (work === undefined) {
      const setupMs = Math.max(0, pace.msOf('formation') - this.#ageMs);
      return time.isLimited ? Infinity : setupMs + this.#workMs(work);
    }
    return time.isLimited ? time.leftMs : Math.max(time.leftMs, this.#workMs(work));
  }

  /** Returns how long the command will go on after the search. One that is too short is its last stage. */
  laterMs(work: Work): number {
    const { pace, time, precedesRun } = this.#parts;
    const isTooShort = time.isLimited && (work?.owed ?? 0) > 0 && this.#workMs(work) > time.leftMs;
    return precedesRun && !isTooShort ? laterRunMs(pace) : 0;
  }

  /** Returns how long a new search would need for its work, after its set-up. */
  neededMs(): number {
    const { pace, pool, owed, time } = this.#parts;
    // A short search starts few clusters, because they could not finish.
    const clusters = Math.max(pool.peak, this.#expectedClusters);
    return Math.max(1.5 * time.spentMs, dealingMs(pace, owed, clusters) + tailMs(pace));
  }

  #workMs(work: Work): number {
    const { pace, pool } = this.#parts;
    const owed = work?.owed ?? this.#parts.owed;
    if (owed > 0) this.#owedMs = this.#nowMs();
    const clusters = Math.max(pool.running, this.#ageMs < growthMs ? this.#expectedClusters : 1);
    const lastMs = Math.max(pace.msOf('ending') / 2, tailMs(pace) - (this.#nowMs() - this.#owedMs));
    return dealingMs(pace, owed, clusters) + lastMs;
  }

  get #expectedClusters(): number {
    const { isSerial, limitedBy } = this.#parts.pool;
    return isSerial || limitedBy !== undefined ? 1 : usualClusters();
  }

  get #ageMs(): number {
    return this.#nowMs() - this.#beganMs;
  }
}

/** Returns how much longer `verify` will take, when only the cluster of its API checks has formed. */
export async function firstEstimateMs(
  { adapter }: NodeSpec,
  formationMs: number,
  precedesRun: boolean,
): Promise<number> {
  const { times = defaultTimes } = await planOptionsForAdapter(adapter);
  const pace = new Pace(times.electionMs[1], formationMs);
  // The API checks restart the nodes, and wait for a few elections.
  const setupMs = pace.msOf('ending', 'formation');
  const searchMs = dealingMs(pace, usualEpisodes, usualClusters()) + tailMs(pace);
  return setupMs + searchMs + (precedesRun ? laterRunMs(pace) : 0);
}

/** Returns how long it takes until the last of the episodes has begun. */
function dealingMs(pace: Pace, episodes: number, clusters: number): number {
  const overheadMs = pace.msOf('formation', 'ending') / (pace.isDear ? sequenceMax : 1);
  const random = Math.min(episodes, episodesMin);
  const scenarios = episodes - random + scenariosPerEpisode * random;
  return (scenarios * pace.finalEpisodeMs + episodes * overheadMs) / Math.max(1, clusters);
}

function tailMs(pace: Pace): number {
  return (scenariosPerEpisode - 1) * pace.finalEpisodeMs + pace.msOf('ending');
}

function laterRunMs(pace: Pace): number {
  return laterRun.ms + laterRun.episodes * pace.finalEpisodeMs + (pace.aloneMs ?? 0) + pace.msOf('ending');
}

function usualClusters(): number {
  return Math.max(1, clustersPerCore * thisMachine().cores);
}

/**
 * The fault rates and delays of the simulated network, disks and clocks. Each run derives them from its seed.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';

export interface SimulatedConditions {
  readonly network: {
    readonly delayMs: readonly [min: number, typical: number];
    /** Probabilities that a message between nodes is dropped, duplicated or reordered. */
    readonly lost: number;
    readonly duplicated: number;
    readonly reordered: number;
    /** Maximum extra delay of a duplicated or reordered message. */
    readonly extraDelayMsMax: number;
    /**
     * How often a random link is clogged, and the maximum duration of a clog. A clogged link holds back all
     * messages, and delivers them afterwards.
     */
    readonly clogsPerMinute: number;
    readonly clogMsMax: number;
    /**
     * Whether a message that is in flight while its receiver restarts is still delivered after the restart.
     */
    readonly reachesNextIncarnation: boolean;
    /** Maximum number of entries per append. The network drops the remaining entries. */
    readonly appendEntriesMax: number;
  };
  readonly disk: {
    /** Probability that killing a node stops only its process. Otherwise the machine loses power too. */
    readonly keepsPower: number;
    readonly flushMs: readonly [min: number, typical: number];
    /** The probability that a flush is slow. A slow flush takes up to `slowMsMax`. */
    readonly slow: number;
    readonly slowMsMax: number;
    /** Maximum extra duration of a write to a snapshot file. */
    readonly snapshotMsMax: number;
    /** The size at which the node starts a new log file. */
    readonly logFileBytesMax: number;
  };
  /**
   * Probability that a kill is delayed until the node's next disk write, so that it can interrupt that write.
   */
  readonly killDuringWrite: number;
  /** Whether the seed orders the inputs that wait for a guest at the same time. Otherwise their arrival does. */
  readonly shufflesInputs?: boolean | undefined;
  /** Maximum clock drift, as a fraction of the tick length. */
  readonly drift: number;
  /** Range of the startup time of a node. */
  readonly startMs: readonly [min: number, max: number];
  /**
   * The mean interval between the simulator's random requests for a membership change, leadership transfer or
   * snapshot. Null disables these requests.
   */
  readonly churnEveryMs: number | null;
  readonly snapshotEntries: number;
  /** Size of a snapshot chunk. */
  readonly chunkBytes: number;
  /**
   * Mean interval between disk wipes of the spare machine, an extra node that takes part in membership
   * changes. Null means that there is no spare machine.
   */
  readonly wipeEveryMs: number | null;
}

/**
 * Conditions like those of real nodes on one machine: a reliable network and reliable disks with typical
 * latencies.
 */
export const realConditions: SimulatedConditions = {
  network: {
    delayMs: [0.2, 0.3],
    lost: 0,
    duplicated: 0,
    reordered: 0,
    extraDelayMsMax: 0,
    clogsPerMinute: 0,
    clogMsMax: 0,
    reachesNextIncarnation: false,
    appendEntriesMax: Infinity,
  },
  disk: {
    keepsPower: 1,
    flushMs: [1, 1.2],
    slow: 0,
    slowMsMax: 0,
    snapshotMsMax: 5,
    logFileBytesMax: 2 ** 24,
  },
  killDuringWrite: 1 / 2,
  drift: 0,
  startMs: [300, 500],
  churnEveryMs: null,
  snapshotEntries: 100,
  chunkBytes: 2 ** 17,
  wipeEveryMs: null,
};

/**
 * A new node should need at most this many AppendEntries requests to get all entries after the last snapshot,
 * so that it catches up quickly. `appendEntriesMax` is raised if it is too small for that.
 */
const appendsToLearnLog = 150;

export function generateConditions(seed: number): SimulatedConditions {
  const random = seededRandom(forkSeed(seed, 'conditions'));
  /**
   * Returns a random rate, up to `max`, for one kind of fault. In a third of the runs the rate is zero, so
   * that some runs test the other kinds of fault on their own.
   */
  const rate = (max: number): number => (random.chance(1 / 3) ? 0 : randomFraction(random) * max);
  const conditions = {
    network: {
      delayMs: [0.05, 0.2 + randomFraction(random) * 4],
      lost: rate(0.05),
      duplicated: rate(0.05),
      reordered: rate(0.2),
      extraDelayMsMax: random.pick([5, 50, 500, 3_000]),
      clogsPerMinute: rate(60),
      clogMsMax: random.pick([50, 300, 1_000]),
      reachesNextIncarnation: random.chance(0.5),
      appendEntriesMax: random.pick([1, 2, 8, Infinity, Infinity]),
    },
    disk: {
      keepsPower: 3 / 4,
      flushMs: [0.1, 0.1 + randomFraction(random) * 5],
      slow: rate(0.02),
      slowMsMax: random.pick([20, 100, 400]),
      snapshotMsMax: random.pick([0, 30, 300, 1_500]),
      logFileBytesMax: random.pick([4_000, 64_000, 2 ** 24]),
    },
    killDuringWrite: 1 / 2,
    drift: rate(0.1),
    startMs: [20, 20 + random.int(0, 300)],
    churnEveryMs: random.chance(0.5) ? random.int(300, 4_000) : null,
    snapshotEntries: random.pick([10, 25, 60, 150, 1_000]),
  } as const;
  const wipeEveryMs = random.chance(0.4) ? random.int(4_000, 20_000) : null;
  const chunkBytes = random.pick([100, 1_000, 2 ** 17]);
  const { network, snapshotEntries, churnEveryMs } = conditions;
  // After installing a snapshot, a new node needs up to `snapshotEntries` more entries. Allow enough entries
  // per append for it to catch up within seconds on a healthy network.
  const appendEntriesMax = Math.max(network.appendEntriesMax, Math.ceil(snapshotEntries / appendsToLearnLog));
  return {
    ...conditions,
    network: { ...network, appendEntriesMax },
    chunkBytes,
    wipeEveryMs: churnEveryMs === null ? null : wipeEveryMs,
  };
}

/** Returns a uniformly distributed number in [0, 1). */
export function randomFraction(random: Random): number {
  return random.int(0, 2 ** 30 - 1) / 2 ** 30;
}

/** Returns `min` plus an exponentially distributed delay with mean `typical`. */
export function randomDelayMs(random: Random, [min, typical]: readonly [number, number]): number {
  return min - Math.log(1 - randomFraction(random)) * typical;
}

/** Learns, once for each node, what its clusters support and whether several can run at once. */
import { factsOf, type Facts } from '../../check/facts/facts.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { ClusterPool, PooledOptions, PooledRun } from './cluster-pool.ts';

type Pool = Pick<ClusterPool, 'run' | 'isSerial' | 'isInterrupted'>;

/** The nodes of which two clusters have run at once. */
const parallel = new WeakSet<BuiltNode['spec']>();
/** A cluster waits this long for the other one, whose adapter check may take minutes. */
const waitMsMax = 600_000;

/**
 * Starts two clusters for the plan without its faults, and checks the adapter on one. If they get in each other's way,
 * as with fixed ports, the pool becomes serial.
 * @returns the facts of a cluster that has formed, or undefined if even a single one does not
 */
export async function probe(
  { spec }: BuiltNode,
  pool: Pool,
  wanted: Plan,
  checking: PooledOptions,
): Promise<Facts | undefined> {
  const plan = { ...wanted, schedule: [], scenarios: [], coverage: [], durationMs: waitMsMax };
  const other = { ...checking, adapterCheck: 'formation' } as const;
  const paired = await formTogether(pool, plan, [checking, other]);
  const run = paired ?? (await formTogether(pool, plan, [checking]));
  if (run === undefined) return undefined;
  // One failed start may have been bad luck.
  pool.isSerial = (paired ?? (await formTogether(pool, plan, [other, other]))) === undefined;
  if (!pool.isSerial) parallel.add(spec);
  return factsOf({ plan, history: run.outcome.history });
}

/** Like `probe`, for a caller that needs no facts. Returns whether a cluster forms. */
export async function ensureProbed(...args: Parameters<typeof probe>): Promise<boolean> {
  return parallel.has(args[0].spec) || (await probe(...args)) !== undefined;
}

/** Returns the first run, if all clusters have formed. */
async function formTogether(
  pool: Pool,
  plan: Plan,
  clusters: readonly PooledOptions[],
): Promise<PooledRun | undefined> {
  if (pool.isInterrupted) return undefined;
  const stop = new AbortController();
  let formed = 0;
  const onFormed = (): void => {
    formed += 1;
    if (formed === clusters.length) stop.abort();
  };
  const running = clusters.map(async (options) => {
    let run: PooledRun | undefined;
    try {
      return (run = await pool.run(plan, stop.signal, { ...options, onFormed }));
    } finally {
      if (run?.hasFormed !== true) stop.abort();
    }
  });
  await Promise.allSettled(running);
  const [first] = await Promise.all(running);
  return formed === clusters.length ? first : undefined;
}

import { forkSeed, seededRandom } from '@raft-lab/workloads';
import type { LinkRule } from '../../formats/history/history.ts';
import { whyTooSlow, type LatencyAction } from '../../scenario/actions/network.ts';
import { bothWays } from '../nemesis/partition.ts';
import type { RunContext } from '../run-context.ts';
import { missed, type Miss } from './miss.ts';

const imposition = 'lasting-latency';

/** Performs the line `latency`. That latency is no fault: `heal` leaves it, and the nodes owe progress under it. */
export class LastingLatency {
  /** The one-way latency of the slowest link, or 0. */
  maxMs = 0;
  readonly #context: RunContext;

  constructor(context: RunContext) {
    this.#context = context;
  }

  async set(rangeMs: LatencyAction['rangeMs']): Promise<Miss | undefined> {
    const { plan, cluster, recorder } = this.#context;
    const reason = whyTooSlow(rangeMs, plan.electionMs[0]);
    if (reason !== undefined) return missed(reason);
    await this.clear();
    if (rangeMs === undefined) return undefined;
    const random = seededRandom(forkSeed(plan.seed, imposition));
    const links = plan.nodes.flatMap((one, at) =>
      plan.nodes.slice(at + 1).map((other) => ({ between: [one, other], ms: random.int(...rangeMs) })),
    );
    if (links.length === 0) return undefined;
    const rules = links.flatMap(({ between, ms }) =>
      bothWays(between.slice(0, 1), between.slice(1)).map((flow): LinkRule => ({
        flow,
        effect: { kind: 'latency', latencyMs: ms, jitterMs: 0 },
      })),
    );
    recorder.observe({ f: 'network', value: { links } });
    this.maxMs = Math.max(...links.map(({ ms }) => ms));
    await this.#context.unlessFailed(cluster.links.impose(imposition, rules));
    return undefined;
  }

  async clear(): Promise<void> {
    const { cluster, recorder, progress, failure } = this.#context;
    if (this.maxMs === 0 || failure !== undefined) return;
    // Lifting a latency may close connections, which would be a fault during a progress check.
    await progress.current;
    await this.#context.unlessFailed(cluster.links.lift(imposition));
    this.maxMs = 0;
    recorder.observe({ f: 'network', value: { links: [] } });
  }
}

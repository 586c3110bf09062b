/** Reads all keys of the workload through one node. */
import type { NodeId, ProgressDemand } from '../../formats/history/history.ts';
import type { Clients } from '../clients.ts';
import { retryUntilStall } from '../progress-checks/retry-until-stall.ts';
import type { RunContext } from '../run-context.ts';
import { isVisible, writeUnchecked, type KeyValue } from '../workload/unchecked-writes.ts';

/** The workload gives a slow store few keys, so this also keeps that store's queue short. */
const keysPerReader = 25;
/** Far below the 256 connections that the node contract requires. */
const readersMax = 32;
/** Keeps immediate refusals from becoming a busy loop, and is short beside an election. */
const retryEveryMs = 50;
/** A cache of single keys does not age with the log, so a newer write to another key proves nothing until then. */
const cachesMs = 2_000;

export class ReadBack {
  readonly node: NodeId;
  readonly #context: RunContext;
  readonly #clients: Clients;
  readonly #keys: number;
  readonly #unread: string[];
  readonly #sinceNs: number;
  #isBehind = false;

  constructor(context: RunContext, clients: Clients, node: NodeId, keys: readonly string[]) {
    this.node = node;
    this.#context = context;
    this.#clients = clients;
    this.#keys = keys.length;
    this.#unread = [...keys];
    this.#sinceNs = context.recorder.timeNs();
  }

  get isDone(): boolean {
    return this.#unread.length === 0;
  }

  /**
   * Reads the remaining keys, unless the node refuses reads. A node that returns `marker` has caught up, so
   * an older write that it misses is lost, and not merely late.
   */
  async read(marker: KeyValue, mayGoOn: () => boolean): Promise<void> {
    const { clock, plan, signal } = this.#context;
    const hasMarker = (): Promise<boolean> =>
      isVisible(this.#context, this.#clients, marker, this.node, mayGoOn);
    if (!(await hasMarker())) {
      if (signal.aborted || !mayGoOn()) return;
      if ((await this.#clients.sendUnrecorded({ f: 'read', key: marker.key }, this.node)).type !== 'ok')
        return;
      this.#isBehind = !(await this.#catchesUp(hasMarker));
    }
    let servedNs = clock.nowNs();
    const isServing = (): boolean => clock.nowNs() - servedNs < plan.recoverWithinMs * 1e6;
    const reader = async (): Promise<void> => {
      const perform = this.#clients.visitor();
      while (isServing() && mayGoOn()) {
        const key = this.#unread.shift();
        if (key === undefined) return;
        if ((await perform({ f: 'read', key }, this.node)).outcome.type === 'ok') servedNs = clock.nowNs();
        else {
          this.#unread.push(key);
          await clock.sleep(retryEveryMs);
        }
      }
    };
    await Promise.all(
      Array.from({ length: Math.min(readersMax, Math.ceil(this.#keys / keysPerReader)) }, reader),
    );
  }

  /** A node with local reads may be late, but not for ever. */
  async #catchesUp(hasMarker: () => Promise<boolean>): Promise<boolean> {
    const { guarantees, controller } = this.#context;
    if (guarantees.localReads === 'none' || controller.damaged.has(this.node)) return false;
    const demand = { property: 'converges', requests: ['write'], catchesUp: true } satisfies ProgressDemand;
    await retryUntilStall(this.#context, demand, hasMarker);
    return hasMarker();
  }

  record(asLeader: boolean): void {
    const value = {
      since: this.#sinceNs,
      keys: this.#keys,
      unread: this.#unread.length,
      asLeader,
      ...(this.#isBehind && { isBehind: true }),
    };
    this.#context.recorder.observe({ f: 'read-back', node: this.node, value });
  }
}

/** Waits until a store's caches have expired, so that they cannot make a write seem lost. */
export async function outwaitCaches({ clock, guarantees }: RunContext, signal: AbortSignal): Promise<void> {
  if (!guarantees.keepsTimeLimits) await clock.sleep(cachesMs, signal).catch(() => undefined);
}

/** Writes a value that follows all acknowledged writes in the log. Returns undefined if no node accepts it. */
export async function writeMarker(
  context: RunContext,
  clients: Clients,
  mayGoOn: () => boolean,
): Promise<KeyValue | undefined> {
  const marker = { key: 'raft-lab-marker', value: `m${Math.round(context.recorder.timeNs() / 1e6)}` };
  return (await writeUnchecked(context, clients, marker, mayGoOn)) === undefined ? undefined : marker;
}

/** Retries the marker until it is written or the cluster has stalled. */
export async function writeFinalMarker(context: RunContext, clients: Clients): Promise<KeyValue | undefined> {
  let marker: KeyValue | undefined;
  await retryUntilStall(context, { property: 'recovers', requests: ['write'] }, async () => {
    const untilNs = context.clock.nowNs() + context.progress.suspicionMs * 1e6;
    marker = await writeMarker(
      context,
      clients,
      () => context.clock.nowNs() < untilNs && !context.signal.aborted,
    );
    return marker !== undefined || context.controller.running.length === 0;
  });
  return marker;
}

/** Reads all keys of the workload through one node. */
import type { HistoryEvent, NodeId, ProgressDemand } from '../../formats/history/history.ts';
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

export class ReadBack {
  readonly node: NodeId;
  readonly #context: RunContext;
  readonly #clients: Clients;
  readonly #keys: readonly string[];
  readonly #unread: string[];
  readonly #sinceNs: number;
  #isBehind = false;
  #marker: KeyValue | undefined;

  constructor(context: RunContext, clients: Clients, node: NodeId, keys: readonly string[]) {
    this.node = node;
    this.#context = context;
    this.#clients = clients;
    this.#keys = keys;
    this.#unread = [...keys];
    this.#sinceNs = context.recorder.timeNs();
  }

  get isDone(): boolean {
    return this.#unread.length === 0;
  }

  /** The keys that the node has returned. */
  get served(): readonly string[] {
    return [...new Set(this.#keys).difference(new Set(this.#unread))];
  }

  /**
   * Reads the remaining keys, unless the node refuses reads. A node that returns `marker` has caught up, so
   * an older write that it misses is lost or hidden by a cache, and not merely late.
   */
  async read(marker: KeyValue, mayGoOn: () => boolean): Promise<void> {
    this.#marker = marker;
    const hasMarker = (): Promise<boolean> =>
      isVisible(this.#context, this.#clients, marker, this.node, mayGoOn);
    if (!(await hasMarker())) {
      if (this.#context.signal.aborted || !mayGoOn()) return;
      if ((await this.#clients.sendUnrecorded({ f: 'read', key: marker.key }, this.node)).type !== 'ok')
        return;
      this.#isBehind = !(await this.#catchesUp(hasMarker));
    }
    await this.#drain(this.#unread, mayGoOn);
  }

  /** @param isLast whether no read follows. A miss that this one does not confirm then proves nothing. */
  async readAgain(keys: readonly string[], isLast: boolean, mayGoOn: () => boolean): Promise<void> {
    // A cache may have hidden the marker too.
    if (this.#isBehind && !isLast && this.#marker !== undefined)
      this.#isBehind = !(await isVisible(this.#context, this.#clients, this.#marker, this.node, mayGoOn));
    const unread = [...keys];
    await this.#drain(unread, mayGoOn);
    this.#isBehind ||= isLast && unread.length > 0;
  }

  /** Removes each key that it has read from `unread`. */
  async #drain(unread: string[], mayGoOn: () => boolean): Promise<void> {
    const { clock, plan } = this.#context;
    let servedNs = clock.nowNs();
    const isServing = (): boolean => clock.nowNs() - servedNs < plan.recoverWithinMs * 1e6;
    const reader = async (): Promise<void> => {
      const perform = this.#clients.visitor();
      while (isServing() && mayGoOn()) {
        const key = unread.shift();
        if (key === undefined) return;
        if ((await perform({ f: 'read', key }, this.node)).outcome.type === 'ok') servedNs = clock.nowNs();
        else {
          unread.push(key);
          await clock.sleep(retryEveryMs);
        }
      }
    };
    await Promise.all(
      Array.from({ length: Math.min(readersMax, Math.ceil(this.#keys.length / keysPerReader)) }, reader),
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

  observation(asLeader: boolean): Pick<Extract<HistoryEvent, { f: 'read-back' }>, 'f' | 'node' | 'value'> {
    const value = {
      since: this.#sinceNs,
      keys: this.#keys.length,
      unread: this.#unread.length,
      asLeader,
      ...(this.#isBehind && { isBehind: true }),
    };
    return { f: 'read-back', node: this.node, value };
  }

  record(asLeader: boolean): void {
    this.#context.recorder.observe(this.observation(asLeader));
  }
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

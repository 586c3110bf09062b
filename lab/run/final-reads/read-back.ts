/** Reads all keys of the workload through one node. */
import { isQuorum, possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';
import { isVisible, writeUnchecked, type KeyValue } from '../workload/unchecked-writes.ts';

/** The workload gives a slow store few keys, so this also keeps that store's queue short. */
const keysPerReader = 25;
/** Far below the 256 connections that the node contract requires. */
const readersMax = 32;
/** Keeps immediate refusals from becoming a busy loop, and is short beside an election. */
const retryEveryMs = 50;
/** After a violation, how long the cluster gets to accept a write, and how long the whole count may take. */
const countLimitsMs = { write: 1_500, all: 6_000 };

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
    if (!(await isVisible(this.#context, this.#clients, marker, this.node, mayGoOn))) {
      if (signal.aborted || !mayGoOn()) return;
      if ((await this.#clients.sendUnrecorded({ f: 'read', key: marker.key }, this.node)).type !== 'ok')
        return;
      this.#isBehind = true;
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

/** Writes a value that follows all acknowledged writes in the log. Returns undefined if no node accepts it. */
export async function writeMarker(
  context: RunContext,
  clients: Clients,
  mayGoOn: () => boolean,
): Promise<KeyValue | undefined> {
  const marker = { key: 'raft-lab-marker', value: `m${Math.round(context.recorder.timeNs() / 1e6)}` };
  return (await writeUnchecked(context, clients, marker, mayGoOn)) === undefined ? undefined : marker;
}

/** Reads all keys after a violation has stopped the run, so that the report can say how many writes were lost. */
export async function readAfterViolation(
  context: RunContext,
  clients: Clients,
  interrupt: AbortSignal,
): Promise<void> {
  const { clock, controller, configurations } = context;
  const keys = clients.workload.finalReads();
  const voters = possibleVoters(configurations.possible).filter((node) => controller.running.includes(node));
  if (keys.length === 0 || !isQuorum(configurations.possible, (node) => voters.includes(node))) return;
  const beganNs = clock.nowNs();
  const within = (ms: number) => (): boolean => clock.nowNs() - beganNs < ms * 1e6 && !interrupt.aborted;
  const marker = await writeMarker(context, clients, within(countLimitsMs.write));
  if (marker === undefined) return;
  await Promise.all(
    voters.map(async (node) => {
      const reads = new ReadBack(context, clients, node, keys);
      await reads.read(marker, within(countLimitsMs.all));
      reads.record(false);
    }),
  );
}

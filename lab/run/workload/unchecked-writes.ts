/** Writes that prepare or steer a run. The history omits them, and they are never evidence. */
import { forkSeed, randomText, seededRandom } from '@raft-lab/workloads';
import type { NodeId } from '../../formats/history/history.ts';
import type { Clients } from '../clients.ts';
import type { RunContext } from '../run-context.ts';
import { contractValueBytesMax } from './active-workload.ts';

/** Keeps immediate refusals from becoming a busy loop, and is short beside an election. */
const retryEveryMs = 50;
/** How often a node is asked for a value that has just been written. It may not have applied the write yet. */
const readsMax = 6;
/** Few, because their values are large, and the workload's requests queue behind them. */
const ballastClients = 4;
/** The ballast is spread over at least this time, so that the workload's keys lie between its values. */
const ballastMsMin = 4_000;
/** A slow store gets less ballast, rather than a run without end. */
const ballastMsMax = 60_000;

export async function writeBallast(context: RunContext, clients: Clients, bytes: number): Promise<void> {
  const random = seededRandom(forkSeed(context.plan.seed, 'ballast'));
  const hasTime = context.fairTime(ballastMsMax, ballastMsMax);
  const mayGoOn = (): boolean => hasTime() && !context.signal.aborted;
  const length = Math.min(clients.workload.valueBytesMax, contractValueBytesMax / 4);
  let left = bytes;
  await Promise.all(
    Array.from({ length: ballastClients }, async () => {
      while (left > 0 && mayGoOn()) {
        left -= length;
        await Promise.all([
          writeUnchecked(
            context,
            clients,
            { key: 'raft-lab-ballast', value: randomText(random, length) },
            mayGoOn,
          ),
          context.sleep((ballastMsMin * ballastClients * length) / Math.max(bytes, ballastClients * length)),
        ]);
      }
    }),
  );
}

export interface KeyValue {
  readonly key: string;
  readonly value: string;
}

/** Retries a write, at the leader and at the other nodes in turn. Returns the node that acknowledged it. */
export async function writeUnchecked(
  context: RunContext,
  clients: Clients,
  entry: KeyValue,
  mayGoOn: () => boolean,
): Promise<NodeId | undefined> {
  const { observer, controller, clock } = context;
  for (let turn = 0; mayGoOn(); turn += 1) {
    const node =
      (turn % 2 === 0 ? observer.leader : null) ??
      controller.running[(turn >> 1) % controller.running.length];
    if (node === undefined) break;
    if ((await clients.sendUnrecorded({ f: 'write', ...entry }, node)).type === 'ok') return node;
    await clock.sleep(retryEveryMs);
  }
  return undefined;
}

/** Returns whether a read through the node soon returns the value. */
export async function isVisible(
  { clock }: RunContext,
  clients: Clients,
  { key, value }: KeyValue,
  node: NodeId,
  mayGoOn: () => boolean,
): Promise<boolean> {
  for (let reads = 0; reads < readsMax && mayGoOn(); reads += 1) {
    const outcome = await clients.sendUnrecorded({ f: 'read', key }, node);
    if (outcome.type === 'ok' && outcome.answer.value === value) return true;
    await clock.sleep(retryEveryMs);
  }
  return false;
}

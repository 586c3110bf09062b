/**
 * Damages files only when a correct Raft survives it. Raft assumes stable storage, and a damaged node may forget
 * its entries and its votes. So only a minority is damaged in a run, and each target is first kept down until:
 * - the others have acknowledged a write that began after the kill. A majority without the target then holds every
 *   committed entry.
 * - two election timeouts have passed without another fault. Every election that the target voted in is then over.
 * The damage follows the wait, so that no other fault can restart a damaged node too early.
 */
import { damageFiles } from '../disks/file-damage.ts';
import type { HistoryEvent, NodeId } from '../formats/history/history.ts';
import { hasWritten, isClientEvent } from '../formats/history/operations.ts';
import { impairsNodes, killsNodes, type CorruptFault } from '../formats/plan/plan.ts';
import { largestMinority } from '../scenario/node-ids.ts';
import { waitFactorMax } from '../support/overload.ts';
import type { Context, ResolvedFault } from './nemesis/nemesis.ts';
import type { RunContext } from './run-context.ts';

/** After this many election timeouts, every election in which the target voted is over. */
const electionsWaited = 2;
/** Each poll may send a write, so this also limits their rate. */
const pollIntervalMs = 100;

/** Kills and damages the targets. Returns the reason if it damaged none of them. */
export async function guardedDamage(
  context: RunContext,
  { step, fault, nodes }: ResolvedFault<CorruptFault>,
  { clients, random }: Pick<Context, 'clients' | 'random'>,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { plan, controller, observer, recoveryLimitMs } = context;
  const damaged = [...new Set([...controller.damaged, ...nodes])];
  if (damaged.length > largestMinority(plan.voters.length))
    return `${damaged.join(', ')} would be damaged, which is not a minority of the voters`;
  const isKilled = (node: NodeId): boolean => controller.state(node) === 'down' && controller.life(node) > 0;
  if (!nodes.every((node) => controller.isThere(node) || isKilled(node))) return 'a target is not running';
  const lives = nodes.map((node) => controller.life(node));
  await Promise.all(nodes.map((node) => controller.kill(node)));

  const since = watchFromNow(context, step, nodes);
  const calmMs = electionsWaited * plan.electionMs[1];
  const hasTime = context.fairTime(calmMs + recoveryLimitMs, calmMs + waitFactorMax * recoveryLimitMs);
  for (let n = 0; !since.hasWrite() || since.calmMs() < calmMs; n += 1) {
    if (signal.aborted) return 'the run is stopping';
    if (!hasTime())
      return since.hasWrite() ? 'another fault was active' : 'the other nodes acknowledged no write';
    // A test may have no random clients.
    const writer = observer.leader ?? controller.running[n % controller.running.length];
    if (!since.hasWrite() && writer !== undefined) await clients.write(writer, `${step}-${writer}-${n}`);
    await context.sleep(pollIntervalMs, signal);
  }
  if (nodes.some((node, at) => controller.life(node) !== lives[at]))
    return 'another fault restarted a target';
  const reasons = await Promise.all(
    nodes.map((node) => controller.damage(node, (data) => damageFiles(data, fault, random))),
  );
  return reasons.includes(undefined) ? undefined : reasons[0];
}

/** Tracks whether a new write has succeeded, and for how long `own` has been the only fault, apart from kills of its targets. */
function watchFromNow(
  { recorder }: RunContext,
  own: string,
  targets: readonly NodeId[],
): { hasWrite(): boolean; calmMs(): number } {
  const faults = new Set<string>();
  const invoked = new Set<number>();
  let hasWrite = false;
  let changedNs = recorder.timeNs();
  const seeFault = (event: HistoryEvent): void => {
    if (event.process !== 'nemesis' || event.value.step === own || !impairsNodes(event.value.fault)) return;
    const { step, stage, fault, nodes } = event.value;
    if (killsNodes(fault) && !faults.has(step) && nodes.every((node) => targets.includes(node))) return;
    if (stage === 'over' || stage === 'skipped') faults.delete(step);
    else faults.add(step);
    changedNs = recorder.timeNs();
  };
  recorder.events.forEach(seeFault);
  recorder.onEvent((event) => {
    seeFault(event);
    if (hasWrite || !isClientEvent(event)) return;
    if (event.type === 'invoke') invoked.add(event.process);
    hasWrite = invoked.has(event.process) && hasWritten(event);
  });
  return {
    hasWrite: () => hasWrite,
    calmMs: () => (faults.size > 0 ? 0 : (recorder.timeNs() - changedNs) / 1e6),
  };
}

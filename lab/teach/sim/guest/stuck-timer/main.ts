/** The thread of `StuckTimer`. It counts its own pauses instead of reading a clock, so a suspended lab blames nobody. */
import { workerData } from 'node:worker_threads';
import { cpuMeter } from '../../../../os/cpu-meter.ts';
import { isBusy, livingProcesses, signalTo, type ProcessStat } from '../../../../os/proc.ts';
import { usageOfGroup } from '../../../../os/ps.ts';
import { chargedMs } from '../../../../support/overload.ts';
import { fired, slot } from './slots.ts';

/** Small beside the limits, which are seconds. */
const tickMs = 100;
/**
 * Each signal, with the time that the guest gets after it. Go, Java, Python and Rust print their stacks after SIGQUIT,
 * and Node after SIGINT. Rust needs a while to read its line tables.
 */
const signals = [
  ['SIGQUIT', 400],
  ['SIGINT', 2_000],
  ['SIGKILL', 0],
] as const;

const shared = workerData as Int32Array;
const never = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

function tick(): void {
  Atomics.wait(never, 0, 0, tickMs);
}

/** Returns a function that says how much of the latest tick counts against the limit of a process group. */
function meterOf(group: number): () => number | Promise<number> {
  const isMember = ({ processGroup }: ProcessStat): boolean => processGroup === group;
  const cpuMs = cpuMeter(isMember);
  if (cpuMs === undefined) return psMeterOf(group);
  return () => {
    const computedMs = cpuMs();
    return livingProcesses().filter(isMember).some(isBusy) ? chargedMs(computedMs, tickMs) : tickMs;
  };
}

/** `ps` may count in steps that are longer than a tick, so the following ticks get the rest of a step. */
function psMeterOf(group: number): () => Promise<number> {
  let countedMs: number | undefined;
  return async () => {
    const usage = await usageOfGroup(group);
    // For all that the lab knows, the guest is waiting for a CPU.
    if (usage === undefined) return chargedMs(0, tickMs);
    countedMs ??= usage.cpuMs;
    const computedMs = Math.min(tickMs, usage.cpuMs - countedMs);
    countedMs += computedMs;
    return usage.isBusy ? chargedMs(computedMs, tickMs) : tickMs;
  };
}

/** Waits until a process group has computed or slept for `limitMs`, or until `isOver`. */
async function allow(group: number, limitMs: number, isOver: () => boolean): Promise<void> {
  if (isOver()) return;
  const chargeTick = meterOf(group);
  for (let usedMs = 0; usedMs < limitMs && !isOver(); usedMs += await chargeTick()) tick();
}

for (;;) {
  const wait = Atomics.load(shared, slot.wait);
  // Nearly all waits end within a tick, and need no measurement.
  tick();
  const group = Atomics.load(shared, slot.pid);
  if (wait <= 0 || group === 0) continue;
  await allow(
    group,
    Atomics.load(shared, slot.limitMs) - tickMs,
    () => Atomics.load(shared, slot.wait) !== wait,
  );
  if (Atomics.compareExchange(shared, slot.wait, wait, fired) !== wait) continue;
  for (const [signal, limitMs] of signals) {
    if (!signalTo(-group, signal)) break;
    // The lab stops the timer once it has read the stack, and may then need it for the next guest.
    await allow(group, limitMs, () => Atomics.load(shared, slot.wait) !== fired);
  }
}

/** The thread of `StuckTimer`. It counts its own pauses instead of reading a clock, so a suspended lab blames nobody. */
import { workerData } from 'node:worker_threads';
import { cpuMeter } from '../../../os/cpu-meter.ts';
import { isBusy, livingProcesses, signalTo, type ProcessStat } from '../../../os/proc.ts';
import { chargedMs } from '../../../support/overload.ts';
import { fired, slot } from './slots.ts';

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

/** Waits until a process group has computed or slept for `limitMs`, or until `isOver`. */
function allow(group: number, limitMs: number, isOver: () => boolean): void {
  if (isOver()) return;
  const isMember = ({ processGroup }: ProcessStat): boolean => processGroup === group;
  const cpuMs = cpuMeter(isMember);
  for (let usedMs = 0; usedMs < limitMs && !isOver();) {
    tick();
    const computedMs = cpuMs?.() ?? tickMs;
    usedMs += livingProcesses().filter(isMember).some(isBusy) ? chargedMs(computedMs, tickMs) : tickMs;
  }
}

for (;;) {
  const wait = Atomics.load(shared, slot.wait);
  // Nearly all waits end within a tick, and need no measurement.
  tick();
  const group = Atomics.load(shared, slot.pid);
  if (wait <= 0 || group === 0) continue;
  allow(group, Atomics.load(shared, slot.limitMs) - tickMs, () => Atomics.load(shared, slot.wait) !== wait);
  if (Atomics.compareExchange(shared, slot.wait, wait, fired) !== wait) continue;
  for (const [signal, limitMs] of signals) {
    if (!signalTo(-group, signal)) break;
    // The lab stops the timer once it has read the stack, and may then need it for the next guest.
    allow(group, limitMs, () => Atomics.load(shared, slot.wait) !== fired);
  }
}

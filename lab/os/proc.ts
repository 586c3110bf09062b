/** Reads process and port information from Linux's /proc. Without the facilities of Linux, the results are empty. */
import { readFileSync, readdirSync } from 'node:fs';
import { constants, cpus, loadavg } from 'node:os';
import { hasLinuxFacilities } from '../support/linux-facilities.ts';
import { withoutStack } from '../support/without-stack.ts';
import { saturationMeter } from './saturation.ts';

export interface ProcessStat {
  readonly pid: number;
  /** One letter: R (running), S (sleeping), D (uninterruptible wait), T (stopped), Z (zombie) or X (dead). */
  readonly state: string;
  readonly parent: number;
  readonly processGroup: number;
  readonly session: number;
  readonly threads: number;
  /**
   * When the process started, in clock ticks since boot. Together with the pid, this identifies a process
   * even if the pid is reused later.
   */
  readonly startTime: number;
  /** The CPU time of all the process's threads so far. */
  readonly cpuMs: number;
  /** The process's resident memory, including mapped files. */
  readonly pages: number;
}

const msPerClockTick = 10;

/** Reads a file below /proc. Returns an empty string if it is missing or unreadable. */
export function readProc(path: string): string {
  if (!hasLinuxFacilities()) return '';
  try {
    // Node reads UTF-8 twice as fast as other encodings.
    return withoutStack(() => readFileSync(`/proc/${path}`, 'utf8'));
  } catch {
    return '';
  }
}

/** Returns undefined if the process does not exist. */
export function readStat(pid: number): ProcessStat | undefined {
  const fields = statFields(`${pid}/stat`);
  if (fields === undefined) return undefined;
  const [state = '', parent, processGroup, session] = fields;
  return {
    pid,
    state,
    parent: Number(parent),
    processGroup: Number(processGroup),
    session: Number(session),
    threads: Number(fields[17]),
    startTime: Number(fields[19]),
    cpuMs: (Number(fields[11]) + Number(fields[12])) * msPerClockTick,
    pages: Number(fields[21]),
  };
}

/** Returns a time that is not after the `startTime` of any process that starts from now on. */
export function ticksSinceBoot(): number {
  return Math.floor((Number.parseFloat(readProc('uptime')) * 1_000) / msPerClockTick) - 1 || 0;
}

/** Returns the CPU time of a process, or undefined if it does not exist. `withChildren` adds those that it has reaped. */
export function cpuMsOf(pid: number, { withChildren = false } = {}): number | undefined {
  const fields = statFields(`${pid}/stat`);
  return fields
    ?.slice(11, withChildren ? 15 : 13)
    .reduce((ms, ticks) => ms + Number(ticks) * msPerClockTick, 0);
}

/**
 * Returns the fields of a /proc `stat` file, starting with the third field, the state. The second field is
 * the command name in parentheses, which may contain any character, so the split is at the last `)`.
 */
function statFields(path: string): string[] | undefined {
  const line = readProc(path);
  return line === '' ? undefined : line.slice(line.lastIndexOf(')') + 2).split(' ', 22);
}

/** Returns the numeric entries of a directory below /proc, or none if the directory is missing. */
function idsIn(path: string): number[] {
  if (!hasLinuxFacilities()) return [];
  try {
    return readdirSync(`/proc/${path}`).map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
}

export function processIds(): number[] {
  return idsIn('');
}

/**
 * A zombie process counts as alive while some of its threads are still running, because those threads keep
 * its files and ports open.
 */
export function isAlive({ state, threads }: ProcessStat): boolean {
  return !'ZX'.includes(state) || threads > 1;
}

export function isStillAlive({ pid, startTime }: ProcessStat): boolean {
  const now = readStat(pid);
  return now?.startTime === startTime && isAlive(now);
}

/**
 * Whether SIGSTOP has paused all threads of a process. A thread in state D (uninterruptible wait) counts as
 * paused, because the signal takes effect as soon as the wait ends. Such a thread may be waiting for the
 * disk. It may also be waiting in `vfork` for a child that was paused before `exec`.
 */
export function isStopped({ pid, state }: ProcessStat): boolean {
  if ('RS'.includes(state)) return false;
  return threadStates(pid).every((each) => 'TtDZX'.includes(each));
}

/** Whether a thread of the process is running, or waits for a CPU or a disk. */
export function isBusy({ pid }: ProcessStat): boolean {
  return threadStates(pid).some((state) => 'RD'.includes(state));
}

/** Whether no thread of the process is busy, paused, or held by a tracer. */
export function isSleeping({ pid }: ProcessStat): boolean {
  return threadStates(pid).every((state) => state === 'S');
}

function threadStates(pid: number): string[] {
  return idsIn(`${pid}/task`).map((id) => statFields(`${pid}/task/${id}/stat`)?.[0] ?? 'X');
}

/** Returns all processes except zombies. */
export function livingProcesses(): ProcessStat[] {
  return processIds()
    .map(readStat)
    .filter((stat) => stat !== undefined)
    .filter(isAlive);
}

/**
 * Returns a process's hard RLIMIT_LOCKS, or undefined if it is unlimited. Works for the processes of any
 * user.
 */
export function fileLockLimitOf(pid: number): number | undefined {
  const limit = /^Max file locks +\S+ +(\d+)/m.exec(readProc(`${pid}/limits`))?.[1];
  return limit === undefined ? undefined : Number(limit);
}

/** Whether a process runs in this container. Docker and Podman put a container's id into the name of its cgroup. */
export function isInContainer(pid: number, id: string): boolean {
  return readProc(`${pid}/cgroup`).includes(id);
}

export function programNameOf(pid: number): string {
  return readProc(`${pid}/comm`).trim();
}

/** Whether a process was started with `variable`, a `NAME=value`, in its environment. */
export function hasInEnvironment(pid: number, variable: string): boolean {
  return `\0${readProc(`${pid}/environ`)}\0`.includes(`\0${variable}\0`);
}

/**
 * Returns the real user ID of a process, which a setuid program does not change. Undefined if the process
 * does not exist.
 */
export function realUserOf(pid: number): number | undefined {
  const user = /^Uid:\s+(\d+)/m.exec(readProc(`${pid}/status`))?.[1];
  return user === undefined ? undefined : Number(user);
}

/** Whether the process has installed a handler for the signal. */
export function catchesSignal(pid: number, signal: NodeJS.Signals): boolean {
  const caught = /^SigCgt:\s+([\da-f]+)/m.exec(readProc(`${pid}/status`))?.[1] ?? '0';
  return ((BigInt(`0x${caught}`) >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n;
}

/**
 * Sends a signal, and returns false if the process is gone or belongs to another user. A negative pid means a
 * process group. Signal 0 sends nothing, and only tests whether sending is possible.
 */
export function signalTo(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

type Range = readonly [first: number, last: number];

/** The ephemeral port range (inclusive), and the reserved ports that the kernel excludes from it. */
export interface EphemeralPorts {
  readonly range: Range;
  readonly reserved: readonly Range[];
}

export function ephemeralPorts(): EphemeralPorts {
  const [range = [32_768, 60_999] as const] = rangesIn('ip_local_port_range', /(\d+)\s+(\d+)/g);
  return { range, reserved: rangesIn('ip_local_reserved_ports', /(\d+)(?:-(\d+))?/g) };
}

function rangesIn(setting: string, pattern: RegExp): Range[] {
  const text = readProc(`sys/net/ipv4/${setting}`);
  return [...text.matchAll(pattern)].map(([, first, last = first]) => [Number(first), Number(last)]);
}

const saturatedMs = saturationMeter();
let cores: number | undefined;

/**
 * Returns the total time during which at least one process on this machine was waiting for a CPU. The value
 * comes from Linux's pressure stall information, and is 0 if the kernel lacks that. On other systems it is an
 * estimate.
 */
export function processorWaitMs(): number {
  if (!hasLinuxFacilities()) return saturatedMs();
  return Number(/^some .*total=(\d+)/.exec(readProc('pressure/cpu'))?.[1] ?? 0) / 1e3;
}

/** The load average covers the whole machine, also in a container that may use only some of its cores. */
export function loadPerCore(): number {
  return (loadavg()[0] ?? 0) / (cores ??= Math.max(1, cpus().length));
}

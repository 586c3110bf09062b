/** `verify --watch`: repeats the command line in a new process after each change, until it is interrupted. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { someNames } from '../../hosts/project/file-names.ts';
import { RerunPolicy, type RunPhase } from './rerun-policy.ts';
import { sourceScanner, type SourceDigests } from './watch-sources.ts';
import { logLine } from '../log-line.ts';

/** A cancelled run is killed after this time. Its watchdog then removes the nodes. */
const stopGraceMs = 3_000;
const pollMs = { min: 100, max: 2_000 };
/** The pause is this many times as long as a scan, so that a large project takes little CPU time from the nodes. */
const pauseFactor = 20;
/** An editor may save in several operations, such as a write and a rename. */
const settleMs = 50;

interface Run {
  isBuilt: boolean;
  isOver: boolean;
}

/** Tells the watching process, if there is one, that later changes do not come from the build. */
export function reportBuilt(): void {
  if (process.connected) process.send?.('built');
}

/**
 * A process that the watching one has started ahead of a change waits here for that change.
 * @param load loads the code that the run will need
 */
export async function untilChanged(load: () => Promise<unknown>): Promise<void> {
  if (!process.connected || process.env.RAFT_LAB_WAITS_FOR_CHANGE === undefined) return;
  delete process.env.RAFT_LAB_WAITS_FOR_CHANGE;
  const exit = (): never => process.exit(0);
  process.once('disconnect', exit);
  await Promise.all([once(process, 'message'), load()]);
  process.off('disconnect', exit);
}

export async function rerunOnChange(folder: string, out: string, interrupt: AbortSignal): Promise<void> {
  const scan = sourceScanner(folder, out);
  const policy = new RerunPolicy();
  let next: ChildProcess | undefined;
  using _ = { [Symbol.dispose]: () => void next?.kill('SIGKILL') };
  while (!interrupt.aborted) {
    const cancel = new AbortController();
    const run: Run = { isBuilt: false, isOver: false };
    policy.startRun(scan());
    // `console.clear` does nothing unless the output is a terminal.
    console.clear();
    const child = next?.connected === true ? next : startProcess();
    next = undefined;
    // Loading the lab takes longer than most checkpoints, so the next process does that while the user edits.
    const ended = runOnce(child, run, cancel.signal).then(() => {
      if (!cancel.signal.aborted) next = startProcess();
    });
    try {
      await untilOutdated(phasesOf(run, folder, policy), scan, policy, interrupt);
    } finally {
      cancel.abort();
      await Promise.all([ended, sleep(settleMs)]);
    }
  }
}

/** Yields, for each scan, the phase in which the changes since the scan before it were made. */
function* phasesOf(run: Run, folder: string, { ignored }: RerunPolicy): Generator<RunPhase> {
  while (!run.isBuilt) yield 'building';
  yield 'built';
  do yield 'testing';
  while (!run.isOver);
  if (ignored.size > 0)
    logLine(`Ignored changes to ${someNames([...ignored])}, which each run seems to write.`);
  logLine(`Watching ${resolve(folder)}. Save a change to run again, or press Ctrl-C.`);
  // These lines may be on their way to a file in the project.
  yield* ['ended', 'ended'] as const;
  for (;;) yield 'idle';
}

async function untilOutdated(
  phases: Iterable<RunPhase>,
  scan: () => SourceDigests,
  policy: RerunPolicy,
  interrupt: AbortSignal,
): Promise<void> {
  for (const phase of phases) {
    const beganMs = performance.now();
    if (policy.needsRerun(scan(), phase)) return;
    await sleep(Math.min(pollMs.max, Math.max(pollMs.min, pauseFactor * (performance.now() - beganMs))));
    if (interrupt.aborted) return;
  }
}

function startProcess(): ChildProcess {
  const args = [...process.execArgv, ...process.argv.slice(1).filter((word) => word !== '--watch')];
  const env = { ...process.env, RAFT_LAB_STOP_WITH_PARENT: '1', RAFT_LAB_WAITS_FOR_CHANGE: '1' };
  // In its own process group, the child gets Ctrl-C only once, and can stop cleanly.
  return spawn(process.execPath, args, {
    env,
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    detached: true,
  });
}

async function runOnce(child: ChildProcess, run: Run, cancel: AbortSignal): Promise<void> {
  // If the process has exited meanwhile, the run ends below.
  child.send('changed', () => undefined);
  cancel.addEventListener('abort', () => {
    if (child.kill('SIGTERM')) setTimeout(() => child.kill('SIGKILL'), stopGraceMs).unref();
  });
  child.once('message', () => (run.isBuilt = true));
  await once(child, 'exit');
  run.isBuilt = run.isOver = true;
}

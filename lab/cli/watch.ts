/** `verify --watch`: repeats the command line in a new process after each change, until it is interrupted. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { watchSources } from '../prepare/watch-sources.ts';
import { logLine } from './log-line.ts';

/** A cancelled run is killed after this time. Its watchdog then removes the nodes. */
const stopGraceMs = 3_000;

export async function rerunOnChange(folder: string, out: string, interrupt: AbortSignal): Promise<void> {
  const failed = new AbortController();
  const ended = AbortSignal.any([interrupt, failed.signal]);
  let changed = new AbortController();
  using _ = watchSources(folder, out, {
    onChange: () => changed.abort(),
    onError: (error) => failed.abort(error),
  });
  while (!ended.aborted) {
    changed = new AbortController();
    const outdated = AbortSignal.any([ended, changed.signal]);
    // This does nothing unless the output is a terminal.
    console.clear();
    await runOnce(outdated);
    if (outdated.aborted) continue;
    logLine(`Watching ${resolve(folder)}. Save a change to run again, or press Ctrl-C.`);
    await once(outdated, 'abort');
  }
  failed.signal.throwIfAborted();
}

async function runOnce(cancel: AbortSignal): Promise<void> {
  const args = [...process.execArgv, ...process.argv.slice(1).filter((word) => word !== '--watch')];
  const env = { ...process.env, RAFT_LAB_STOP_WITH_PARENT: '1' };
  // In its own process group, the child gets Ctrl-C only once, and can stop cleanly.
  const child = spawn(process.execPath, args, {
    env,
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
  });
  cancel.addEventListener('abort', () => {
    if (child.kill('SIGTERM')) setTimeout(() => child.kill('SIGKILL'), stopGraceMs).unref();
  });
  await once(child, 'exit');
}

import { fork, type ChildProcess } from 'node:child_process';
import { on, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { limitFactorMax } from '../../../support/overload.ts';
import { messageOf } from '../../../support/lab-error.ts';
import { keyVariable } from './journal-key.ts';
import type { WorkerResponse, WorkerRequest } from './task.ts';

/**
 * The time that a task gets in addition to the duration of its build or plan. Every step of a task has its
 * own timeout, so this limit only catches a worker that hangs.
 */
const backstopMs = 10 * 60_000;
/** The additional time for each test case, because a broken node can make all of them wait for their timeouts. */
const caseBackstopMs = 10_000;
/** How long a worker gets to shut down its run cleanly before it is killed. */
const stopTimeoutMs = 30_000;

/**
 * The parent's handle for a worker process. The process is started on demand, and restarted after a crash.
 */
export class WorkerProcess implements AsyncDisposable {
  readonly #entry: string;
  #child: ChildProcess | undefined;

  /** @param entry the entry module of the worker process */
  constructor(entry: string) {
    this.#entry = entry;
  }

  /**
   * Never rejects. A crash or timeout of the worker is returned as a `failed` response.
   * @param stop aborts the request
   */
  async do(
    request: WorkerRequest,
    stop?: AbortSignal,
    onProgress?: (text: string) => void,
  ): Promise<WorkerResponse> {
    const child = this.#child ?? this.#start();
    const limitMs = limitOf(request);
    const finished = new AbortController();
    const { signal } = finished;
    stop?.addEventListener('abort', () => child.send('stop', () => undefined), { signal });
    const ended = async (): Promise<never> => {
      const [code, by] = (await once(child, 'exit', { signal })) as [number | null, string | null];
      throw new Error(`the worker exited with ${by ?? `code ${code ?? 'unknown'}`}`);
    };
    const late = async (): Promise<never> => {
      await sleep(limitMs, undefined, { signal });
      this.#child = undefined;
      child.kill('SIGKILL');
      throw new Error(`the task did not finish within ${Math.ceil(limitMs / 60_000)} minutes`);
    };
    const responded = async (): Promise<WorkerResponse> => {
      for await (const [message] of on(child, 'message', { signal }) as AsyncIterable<
        [WorkerResponse | string]
      >) {
        if (typeof message !== 'string') return message;
        onProgress?.(message);
      }
      return { kind: 'stopped' };
    };
    try {
      child.send(request);
      return await Promise.race([responded(), ended(), late()]);
    } catch (error) {
      return { kind: 'failed', message: messageOf(error) };
    } finally {
      finished.abort();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    const ended = once(child, 'exit');
    const timer = setTimeout(() => child.kill('SIGKILL'), stopTimeoutMs);
    if (child.connected) child.disconnect();
    await ended;
    clearTimeout(timer);
  }

  #start(): ChildProcess {
    // The worker does not inherit the parent's Node.js flags, such as those of a test runner or debugger. It
    // also does not get the key that signs grades, because it starts untrusted submissions.
    const { NODE_OPTIONS: _, [keyVariable]: _key, ...environment } = process.env;
    const execArgv = this.#entry.endsWith('.ts') ? ['--conditions=raft-lab:source'] : [];
    const child = fork(this.#entry, [], { execArgv, env: environment });
    child.on('error', () => undefined);
    child.once('exit', () => {
      if (this.#child === child) this.#child = undefined;
    });
    this.#child = child;
    return child;
  }
}

function limitOf(request: WorkerRequest): number {
  if (request.kind === 'calibrate') return backstopMs;
  const { task, widening } = request;
  // Allow time for a second attempt, because a build or contract check that timed out under load is repeated
  // with longer limits.
  const withRepeat = 1 + limitFactorMax;
  // The build gets `buildSeconds`, and building an image gets twice that. The total is three times
  // `buildSeconds`, here converted to milliseconds.
  if (task.kind === 'prepare') return withRepeat * 3_000 * task.buildSeconds + backstopMs;
  if (task.kind === 'contract' || task.kind === 'course-tests')
    return withRepeat * widening.factor * backstopMs;
  if (task.kind === 'skeleton-tests') return withRepeat * (1 + task.tests.length) * backstopMs;
  if (task.kind === 'counterexamples') return (1 + task.tests.length) * backstopMs;
  if (task.kind === 'aimed') return (1 + task.aim.rules.length) * backstopMs;
  if (task.kind === 'search') return (1 + task.search.seeds) * backstopMs;
  if (task.kind === 'rules') return widening.factor * (backstopMs + task.cases.length * caseBackstopMs);
  return task.plan.durationMs + widening.factor * backstopMs;
}

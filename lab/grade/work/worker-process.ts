import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { busyFactorMax } from '../../support/fair-limit.ts';
import { messageOf } from '../../support/lab-error.ts';
import { keyVariable } from './journal-key.ts';
import type { WorkerAnswer, Order } from './task.ts';

/** On top of the time for a build or a plan. Every step has a limit of its own, and this one only makes sure. */
const allElseMs = 10 * 60_000;
/** A worker that is told to stop ends its run in good order first. */
const stopTimeoutMs = 30_000;

/** The lab's side: a worker that is started when there is something to do, and again after it broke down. */
export class WorkerProcess implements AsyncDisposable {
  readonly #entry: string;
  #child: ChildProcess | undefined;

  /** @param entry the module of the worker's process */
  constructor(entry: string) {
    this.#entry = entry;
  }

  /**
   * Never rejects: a worker that breaks down has failed like any other part of the lab.
   * @param stop tells the worker to give up the order
   */
  async do(order: Order, stop?: AbortSignal): Promise<WorkerAnswer> {
    const child = this.#child ?? this.#start();
    const limitMs = limitOf(order);
    const over = new AbortController();
    const { signal } = over;
    stop?.addEventListener('abort', () => child.send('stop', () => undefined), { signal });
    const ended = async (): Promise<never> => {
      const [code, by] = (await once(child, 'exit', { signal })) as [number | null, string | null];
      throw new Error(`the worker ended with ${by ?? `exit code ${code ?? 'unknown'}`}`);
    };
    const late = async (): Promise<never> => {
      await sleep(limitMs, undefined, { signal });
      this.#child = undefined;
      child.kill('SIGKILL');
      throw new Error(`it did not end within ${Math.ceil(limitMs / 60_000)} minutes`);
    };
    try {
      const message = once(child, 'message', { signal }) as Promise<[WorkerAnswer]>;
      child.send(order);
      const [answer] = await Promise.race([message, ended(), late()]);
      return answer;
    } catch (error) {
      return { kind: 'failed', message: messageOf(error) };
    } finally {
      over.abort();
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
    // Flags that were meant for the lab's own process (a test runner's, a debugger's) are not passed on.
    // Workers start submissions, and have no use for the key that signs grades.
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

function limitOf(order: Order): number {
  if (order.kind === 'calibrate') return allElseMs;
  const { task, widening } = order;
  // A build or an examination that timed out under load is repeated with longer limits.
  const withRepeat = 1 + busyFactorMax;
  // An image may take twice as long as a build, and comes after it.
  if (task.kind === 'prepare') return withRepeat * 3_000 * task.buildSeconds + allElseMs;
  if (task.kind === 'contract') return withRepeat * widening.factor * allElseMs;
  return (task.kind === 'plan' ? task.plan.durationMs : 0) + widening.factor * allElseMs;
}

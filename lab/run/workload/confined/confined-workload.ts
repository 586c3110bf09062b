/**
 * Runs the workload that a stored file names, which may be anyone's code. It gets a thread under Node's permission
 * model, where it can read files, but not write them, start a program or use the network.
 */
import { once } from 'node:events';
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { Workload, WorkloadRun } from '@raft-lab/workloads';
import { siblingModule, threadArguments } from '../../../support/sibling-module.ts';
import type { ThreadData, WorkloadCall, WorkloadReply } from './protocol.ts';

/** Only ends a hang. It must exceed the check of a long history. */
const callMsMax = 120_000;
/** SQLite writes its files without asking the permission model. */
const restrictions = ['--permission', '--allow-fs-read=*', '--no-experimental-sqlite'];

/** Like an imported module, a thread serves all runs of its file. */
const threads = new Map<string, Promise<Workload>>();

export function confinedWorkload(file: string): Promise<Workload> {
  const workload = threads.get(file) ?? startThread(file);
  threads.set(file, workload);
  return workload;
}

async function startThread(file: string): Promise<Workload> {
  const main = siblingModule(import.meta.url, './main');
  const { port1: port, port2 } = new MessageChannel();
  const hasReplied = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const thread = new Worker(main, {
    execArgv: [...threadArguments(main), ...restrictions],
    workerData: { file, port: port2, hasReplied } satisfies ThreadData,
    transferList: [port2],
  });
  const exited = once(thread, 'exit').then(() => Promise.reject(new Error('it exited')));
  const [name] = (await Promise.race([once(thread, 'message'), exited])) as [string];
  thread.unref();

  // The methods of a workload are synchronous.
  function send(call: WorkloadCall): unknown {
    Atomics.store(hasReplied, 0, 0);
    port.postMessage(call);
    Atomics.wait(hasReplied, 0, 0, callMsMax);
    const reply = receiveMessageOnPort(port)?.message as WorkloadReply | undefined;
    if (reply === undefined) throw new Error(`it did not return within ${callMsMax / 1_000} s`);
    if ('error' in reply) throw new Error(reply.error);
    return reply.result;
  }

  let runs = 0;
  return {
    name,
    start({ elapsedMs, ...options }) {
      const run = ++runs;
      const methods = send({
        method: 'start',
        run,
        elapsedMs: elapsedMs(),
        options,
      }) as (keyof WorkloadRun)[];
      const calls = methods.map((method) => [
        method,
        (...args: unknown[]) => send({ method, run, elapsedMs: elapsedMs(), args }),
      ]);
      return Object.fromEntries(calls) as WorkloadRun;
    },
  };
}

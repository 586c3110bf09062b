/** The thread of a confined workload. It posts the workload's name, and then one reply for each call. */
import { pathToFileURL } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import type { Workload, WorkloadRun } from '@raft-lab/workloads';
import { messageOf } from '../../../support/lab-error.ts';
import type { ThreadData, WorkloadCall, WorkloadReply } from './protocol.ts';

const { file, port, hasReplied } = workerData as ThreadData;
const { workload } = (await import(pathToFileURL(file).href)) as { readonly workload: Workload };
const runs = new Map<number, WorkloadRun>();
let nowMs = 0;

/** For `start`, returns the names of the run's methods. */
function perform(call: WorkloadCall): unknown {
  nowMs = call.elapsedMs;
  if (call.method !== 'start') {
    const run = runs.get(call.run);
    return Reflect.apply(Reflect.get(run ?? {}, call.method) as () => unknown, run, call.args);
  }
  const run = workload.start({ ...call.options, elapsedMs: () => nowMs });
  runs.set(call.run, run);
  return (['next', 'completed', 'finalReads', 'check'] as const).filter(
    (method) => run[method] !== undefined,
  );
}

port.on('message', (call: WorkloadCall) => {
  try {
    port.postMessage({ result: perform(call) } satisfies WorkloadReply);
  } catch (error) {
    port.postMessage({ error: messageOf(error) } satisfies WorkloadReply);
  }
  Atomics.store(hasReplied, 0, 1);
  Atomics.notify(hasReplied, 0);
});
parentPort?.postMessage(workload.name);

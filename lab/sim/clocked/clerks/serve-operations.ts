/** The line `serve`: one clerk works on a healthy cluster, which must keep the limits of the course's tester. */
import { z } from 'zod';
import { parseJson } from '../../../support/parse-json.ts';
import type { ClockedExecutor } from '../executor.ts';
import type { ClockedNode } from '../clocked-node.ts';
import type { Harm } from '../harm.ts';
import { runUntil, tick } from '../healed.ts';
import { type ClerkCall, clerksId, describeResult, servedKey } from './clerk-call.ts';
import { type Clerks, raftStateBytesMax } from './clerks.ts';

/** The course's limits, for one clerk and one key. */
const bytesMax = { state: 8 * raftStateBytesMax, snapshot: 500 };
/** The course's values have one byte, and the lab's up to five. A snapshot may hold the last one several times. */
const longerValuesBytes = 20;
/** The line only fails after this time. `converge` decides whether the clerk is stuck. */
const operationMsMax = 5_000;
/** The time in which the followers apply the last entries, and take their snapshots. */
const settleMs = 1_000;

const sizesSchema = z.object({ state: z.number(), snapshot: z.number() });

/** Returns false if clerks have worked before, because the limits would then be too low. */
export async function serveOperations(
  executor: ClockedExecutor,
  clerks: Clerks,
  count: number,
): Promise<boolean> {
  if (clerks.history.calls.length > 0 || !(await runUntil(executor, () => executor.leader !== undefined)))
    return false;
  for (let done = 0; done < count; done++) {
    // The story of the run tells only the last operation.
    clerks.history.takeReturned();
    if (!(await perform(executor, clerks, done % 2 === 0 ? 'put' : 'get'))) return false;
  }
  await runUntil(executor, () => false, settleMs);
  for (const node of executor.connected) {
    const sizes = await sizesOf(node);
    if (sizes === undefined) return false;
    const seen = describeExcess(sizes, clerks.mayCompact);
    if (seen === undefined) continue;
    const witness = { node: node.id };
    executor.end({
      harm: { kind: 'too-large', seen: `After ${count} operations on one key, ${node.id} ${seen}.`, witness },
    });
  }
  return executor.ending() === undefined;
}

async function perform(executor: ClockedExecutor, clerks: Clerks, f: 'put' | 'get'): Promise<boolean> {
  const { leader } = executor;
  const term = leader?.term;
  const requestsBefore = clerks.messages.requestsAt(leader);
  const call = clerks.begin(1, { f, key: servedKey });
  for (const _ of executor.ticks(operationMsMax)) {
    if (call.result !== undefined) break;
    await tick(executor);
  }
  if (call.result?.err !== 'ErrMaybe') return call.result !== undefined;
  for (const node of executor.running) await node.poll();
  // A correct clerk may be unsure after an election, or after a timeout that is short for the lab's network.
  const isStable = executor.running.every((node) => node.term === term);
  if (isStable && clerks.messages.requestsAt(leader) === requestsBefore + 1)
    executor.end({ harm: needlessMaybe(call) });
  return true;
}

function needlessMaybe(call: ClerkCall): Harm {
  return {
    kind: 'needless-maybe',
    seen: `${describeResult(call)}, although it has the right version, the only leader got it once, and no message was lost.`,
    witness: { node: clerksId },
  };
}

async function sizesOf(node: ClockedNode): Promise<z.infer<typeof sizesSchema> | undefined> {
  let body = '';
  await node.request({ method: 'GET', path: '/sizes' }, (response) => {
    body = response?.body ?? '';
  });
  return sizesSchema.safeParse(parseJson(body)).data;
}

function describeExcess(
  { state, snapshot }: z.infer<typeof sizesSchema>,
  mayCompact: boolean,
): string | undefined {
  const bytes = (count: number): string => `${count.toLocaleString('en-US')} bytes`;
  if (!mayCompact) return snapshot > 0 ? 'has saved a snapshot, although maxraftstate is -1' : undefined;
  if (state > bytesMax.state)
    return `has ${bytes(state)} of Raft state, although maxraftstate is ${bytes(raftStateBytesMax)}`;
  return snapshot > bytesMax.snapshot + longerValuesBytes
    ? `has a snapshot of ${bytes(snapshot)}`
    : undefined;
}

/** The lines `converge` and `converge at` for a key-value service: every clerk must be served, and then the keys are read. */
import { type ClerkCall, backgroundKey, describeCall } from './clerk-call.ts';
import { Clerks } from './clerks.ts';
import { ClockedExecutor } from '../executor.ts';
import type { ClockedNode } from '../clocked-node.ts';
import { reportStall, runUntil } from '../healed.ts';

/** A service's log is hidden, and its own timeouts may be seconds. So it gets twice the time that Raft has in one term. */
const limitsMs = { inOneTerm: 30_000, inAll: 60_000, busy: 10_000 };
/** Clerks that have got this many responses are not waiting for a timeout, and their retries would use up the budget. */
const busyResponses = 300;

/**
 * The course lets a server notice a lost entry only when another is applied at its index. So further clerks write
 * meanwhile. There are several, because one may be waiting in the same way.
 */
const background = { clerks: 3, fromMs: 500, everyMs: 500 };

export async function serveClerks(executor: ClockedExecutor, clerks: Clerks): Promise<boolean> {
  const calls = clerks.history.calls.filter(({ input }) => input.key !== backgroundKey);
  if (!executor.hasMajority || !(await demandResults(executor, clerks, calls))) return false;
  for (const key of new Set(calls.map(({ input }) => input.key)))
    if (!(await demandResults(executor, clerks, [clerks.begin(1, { f: 'get', key })]))) return false;
  return true;
}

/**
 * Followers may respond to retries from their own state, which hides a leader that serves nobody. So the clerks reach only
 * this node. Returns whether it has led throughout. If it does not, any server may serve them.
 */
export async function serveAt(
  executor: ClockedExecutor,
  clerks: Clerks,
  node: ClockedNode,
): Promise<boolean> {
  await node.refresh();
  clerks.onlyServer = executor.leader === node ? node : undefined;
  const hasLed = (await serveClerks(executor, clerks)) && clerks.onlyServer === node;
  clerks.onlyServer = undefined;
  return hasLed;
}

function reportUnserved(
  executor: ClockedExecutor,
  { onlyServer }: Clerks,
  call: ClerkCall,
  ms: number,
): void {
  const leader = onlyServer === undefined ? '' : `${onlyServer.id}, which leads `;
  reportStall(
    executor,
    `${describeCall(call)} does not return within ${Math.round(ms / 1_000)} s, although the clerk can reach ${leader}a connected majority.`,
    onlyServer,
  );
}

function demandResults(
  executor: ClockedExecutor,
  clerks: Clerks,
  calls: readonly ClerkCall[],
): Promise<boolean> {
  const others = Array.from({ length: background.clerks }, (_, at) => clerks.count + at + 1);
  let since = { term: -1, ms: 0, responses: 0 };
  const isDone = (ms: number): boolean => {
    if (executor.leader !== clerks.onlyServer) clerks.onlyServer = undefined;
    const unserved = calls.find(({ result }) => result === undefined);
    if (unserved === undefined) return true;
    const idle = others.find((clerk) => clerks.pendingOf(clerk) === undefined);
    if (idle !== undefined && ms >= background.fromMs && ms % background.everyMs === 0)
      clerks.begin(idle, { f: 'put', key: backgroundKey });
    const term = Math.max(...executor.connected.map((node) => node.term));
    const { responses } = clerks.messages;
    if (term !== since.term) since = { term, ms, responses };
    const isBusy = responses - since.responses >= executor.timeoutFactor * busyResponses;
    if (
      Math.max((ms - since.ms) / limitsMs[isBusy ? 'busy' : 'inOneTerm'], ms / limitsMs.inAll) >=
      executor.timeoutFactor
    )
      reportUnserved(executor, clerks, unserved, ms);
    return false;
  };
  return runUntil(executor, isDone, Infinity);
}

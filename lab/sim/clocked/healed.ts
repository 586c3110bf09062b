/** Runs all clocks on a network without loss. Only then can the lab demand progress. */
import { StallTimer } from '../../check/progress/stall-timer.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { tickMs, type ClockedExecutor } from './executor.ts';
import type { ClockedNode } from './clocked-node.ts';
import { tickClerks } from './clerks/call-node.ts';

/** A poll is work for each node, so not every tick has one. The limits below are far longer. */
const pollEveryMs = 100;
/** After a stall, a wait this long is reported as a deadlock. It must exceed every election timeout. */
const deadlockMs = 5_000;

/** After how long without an advance the nodes have stalled. Grades depend on these. MIT's tests allow 10 s for an agreement. */
const limitsMs = { usual: 15_000, unstable: 60_000, busy: 3_000 };
/** A retry loop without a pause would use up the run's budget of work before the usual limit. */
const busyResponses = 3_000;

/** Gets the time that has passed. Returns what the nodes have yet to do, or undefined once the goal is reached. */
export type HealedGoal = (ms: number) => Promise<string | undefined> | string | undefined;

/** Waits for what a correct Raft need not do. Returns whether it has happened. */
export async function runUntil(
  executor: ClockedExecutor,
  isDone: (ms: number) => Promise<boolean> | boolean,
  limitMs = limitsMs.usual,
): Promise<boolean> {
  for (const node of executor.nodes) {
    node.stalls.disarm();
    node.resume();
    node.process.stallDisk?.(false);
  }
  await executor.messages.release();
  await executor.clerks?.heal();
  for (const ms of executor.ticks(limitMs)) {
    await tick(executor);
    if (ms % pollEveryMs !== 0 && ms + tickMs < limitMs) continue;
    for (const node of executor.running) await node.poll();
    if (await isDone(ms)) return true;
  }
  return false;
}

/** Waits for what a majority must do, as long as the nodes advance. A stall ends the run with harm. */
export async function demand(executor: ClockedExecutor, goal: HealedGoal): Promise<boolean> {
  if (!executor.hasMajority) return false;
  const watch = new StallWatch(executor);
  const isDone = async (ms: number): Promise<boolean> => {
    const lack = await goal(ms);
    if (lack === undefined) return true;
    watch.seePoll();
    if (watch.hasStalled) {
      const effort = watch.isBusy ? ` and ${watch.responses.toLocaleString('en-US')} RPCs` : '';
      reportStall(executor, `On a healed network, ${lack} within ${Math.round(ms / 1_000)} s${effort}.`);
    }
    return false;
  };
  return runUntil(executor, isDone, Infinity);
}

/** The nodes take turns, so that equal timeouts do not split the vote for ever, as they would not in real time. */
export async function tick(executor: ClockedExecutor): Promise<void> {
  const { running, messages, clerks } = executor;
  if (clerks !== undefined)
    await tickClerks(executor, clerks, ({ callee }) =>
      (clerks.onlyServer ?? callee) === callee ? 'deliver' : 'drop',
    );
  for (const node of running) {
    await node.clock.advance(tickMs);
    await messages.roundTrip(({ caller }) => (caller === node || !caller.isUp ? 'deliver' : 'wait'));
  }
  await clerks?.receive();
}

/** @param stuck the node at fault, if it is known. Otherwise the witness is the one that has applied least. */
export function reportStall(executor: ClockedExecutor, seen: string, stuck?: ClockedNode): void {
  const { running, connected } = executor;
  const [slowest] = connected.toSorted((a, b) => a.applied - b.applied || Number(b.leads) - Number(a.leads));
  const witness = stuck ?? slowest;
  executor.end({ harm: { kind: 'no-progress', seen, ...(witness && { witness: { node: witness.id } }) } });
  for (const { process, clock } of running)
    process.goroutines?.findDeadlocks(clock.nowNs() - deadlockMs * nsPerMs);
}

/** Gives the nodes' statuses to the timer that also judges the runs on one clock. */
class StallWatch {
  readonly #executor: ClockedExecutor;
  readonly #timer: StallTimer;
  /** Later entries are no progress, or a node that appends its own could prolong the wait for ever. */
  readonly #logEnd: number;
  readonly #ledTerms = new Set<number>();
  #since = { term: -1, advances: 0, responses: 0 };

  constructor(executor: ClockedExecutor) {
    this.#executor = executor;
    this.#logEnd = executor.writes.length;
    this.#timer = new StallTimer(this.#logEnd);
  }

  /** How many RPCs have ended in this term, since the nodes last advanced. */
  get responses(): number {
    return this.#executor.messages.responses - this.#since.responses;
  }

  get isBusy(): boolean {
    return this.responses >= this.#executor.timeoutFactor * busyResponses;
  }

  get hasStalled(): boolean {
    const state = this.isBusy ? 'busy' : 'usual';
    return this.#timer.hasExpired(
      this.#executor.timeoutFactor * limitsMs[this.#timer.isUnstable ? 'unstable' : state],
    );
  }

  seePoll(): void {
    const [timer, { connected, leader, messages }] = [this.#timer, this.#executor];
    timer.pass(pollEveryMs);
    for (const { id, status } of connected)
      for (const field of ['lastLogIndex', 'appliedIndex'] as const)
        timer.seeIndex([id, field], Math.min(status?.[field] ?? 0, this.#logEnd));
    if (leader !== undefined && !this.#ledTerms.has(leader.term)) {
      this.#ledTerms.add(leader.term);
      timer.seeNewLeader();
    }
    const term = Math.max(...connected.map((node) => node.term));
    if (term !== this.#since.term) timer.seeNewTerm();
    if (term !== this.#since.term || timer.advances !== this.#since.advances)
      this.#since = { term, advances: timer.advances, responses: messages.responses };
  }
}

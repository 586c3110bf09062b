/** Runs the clerks' clock, and delivers their requests. */
import type { ActionOf } from '../../../scenario/actions/action.ts';
import type { Interference } from '../../../scenario/actions/clocks.ts';
import { Clerks } from './clerks.ts';
import { ClockedExecutor, tickMs } from '../executor.ts';
import { ClockedNode } from '../clocked-node.ts';
import type { ClockedDelivery, ClockedMessage } from '../pending-messages.ts';
import { Turn, timeoutMsMax } from '../turn.ts';

/** A clerk may pause between two servers, or choose them at random. */
const reachMsMax = 10_000;

/** Executes a line `call`. The clerk's calls of all other nodes fail. Returns whether it has called this one. */
export async function callNode(
  executor: ClockedExecutor,
  clerks: Clerks,
  node: ClockedNode,
  { clerk, operation, interference }: ActionOf<'call'>,
): Promise<boolean> {
  const call = clerks.pendingOf(clerk) ?? (operation && clerks.begin(clerk, operation));
  if (call === undefined) return false;
  clerks.messages.disconnect((request) => request.clerk === clerk);
  const how = (what: Interference['what']): ClockedDelivery =>
    interference?.what === what ? interference.how : 'deliver';
  clerks.interference.set(clerk, how('responses'));
  const reached = new Set<ClockedNode>();
  for (const _ of executor.ticks(reachMsMax)) {
    await tickClerks(executor, clerks, (request) => {
      if (request.clerk !== clerk) return 'wait';
      reached.add(request.callee);
      return request.callee === node ? how('requests') : 'drop';
    });
    if (reached.has(node) || call.result !== undefined) break;
  }
  return reached.has(node);
}

export async function tickClerks(
  executor: ClockedExecutor,
  clerks: Clerks,
  deliveryOf: (request: ClockedMessage) => ClockedDelivery,
): Promise<void> {
  await clerks.host.clock.advance(tickMs);
  const reads = clerks.messages.sent.filter(
    (message) =>
      message.what === 'requests' &&
      clerks.pendingOf(message.clerk)?.input.f === 'get' &&
      ['deliver', 'hold'].includes(deliveryOf(message)),
  );
  if (reads.length > 0) await expireLeases(executor, clerks, reads);
  await clerks.exchange(deliveryOf);
}

/**
 * A correct leader may serve reads from a lease, which would outlast its term on a stopped clock. So before a read goes to
 * any node but the latest leader, each deposed leader runs alone for longer than any election timeout.
 */
async function expireLeases(
  executor: ClockedExecutor,
  { expiredTerms }: Clerks,
  reads: readonly ClockedMessage[],
): Promise<void> {
  const holders = executor.running.filter(({ leads, term }) => leads && !expiredTerms.has(term));
  if (holders.length === 0) return;
  for (const node of executor.running) await node.poll();
  if (reads.every(({ callee }) => callee.leads && callee.term === executor.ledTerm)) return;
  for (const node of holders.filter(({ leads, term }) => leads && term < executor.ledTerm)) {
    expiredTerms.add(node.term);
    await new Turn(executor, node, []).passTime(timeoutMsMax);
  }
}

import type { NodeId } from '../../../formats/history/history.ts';
import { allDelivered } from '../delivery.ts';
import { retryChangeMembers } from '../members.ts';
import { tryTransfer } from '../actions.ts';
import { getVote } from '../request-vote.ts';
import { violation } from '../outcome.ts';
import type { Harness } from '../harness.ts';
import { acknowledgeWrite } from './clients.ts';
import { eventually, succeed } from './liveness.ts';

/**
 * Asserts that an earlier fault did no lasting damage. The node must win an election, commit a write, remove
 * and add a voter, transfer leadership, and vote for its successor. Operations that the node does not support
 * are left out.
 */
export async function remainOperational(harness: Harness, after: string): Promise<void> {
  const { features, voters, time, peers } = harness;
  peers.deliveryFilter = allDelivered;
  await eventually(
    harness.electNode(),
    `an election, ${after}`,
    `n1 did not become leader for ${time.livenessTimeoutMs} ms`,
  );
  await acknowledgeWrite(harness, after);
  if (features.includes('membership')) {
    await change(harness, voters.slice(0, -1), after);
    await change(harness, voters, after);
  }
  if (!features.includes('transfer')) return;
  const since = peers.received.length;
  // A node may reject a transfer while another operation is in progress, so the request is repeated.
  const hasTransferred = async (): Promise<boolean> =>
    (await tryTransfer(harness, 'n3', 'n3', since)) !== undefined;
  await succeed(harness, hasTransferred, `a TimeoutNow to the transfer target n3, ${after}`, 'n1 sent none');
  await eventually(getVote(harness, 'n3'), 'a vote for the transfer target n3', 'n1 granted none');
}

async function change(harness: Harness, voters: readonly NodeId[], after: string): Promise<void> {
  const { result: status, timeout } = await retryChangeMembers(harness, voters);
  if (timeout !== undefined)
    throw violation(
      { timedOut: timeout },
      `a successful change to the voters ${voters.join(', ')}, ${after}`,
      status === undefined ? 'n1 did not respond' : `n1 responded with status ${status}`,
    );
}

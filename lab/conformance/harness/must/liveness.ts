/** Assertions that something happens within the liveness timeout. */
import { violation, Inconclusive, type Claim } from '../outcome.ts';
import type { CallPredicate } from '../peers.ts';
import type { Harness } from '../harness.ts';

/**
 * Asserts that the promise `wait` does not run into the liveness timeout. Use this only for liveness rules,
 * because a node that does nothing violates no safety rule.
 */
export async function eventually(
  wait: Promise<unknown>,
  expected: string,
  seen: string,
  claim?: Claim,
): Promise<void> {
  try {
    await wait;
  } catch (error) {
    if (!(error instanceof Inconclusive) || error.timeout === undefined) throw error;
    throw violation({ timedOut: error.timeout }, expected, seen, claim);
  }
}

/** Repeats `attempt`, and asserts that it returns true within the liveness timeout. */
export async function succeed(
  harness: Harness,
  attempt: () => Promise<boolean>,
  expected: string,
  seen: string,
  claim?: Claim,
): Promise<void> {
  const { timeout } = await harness.time.retry(attempt, (isDone) => isDone);
  if (timeout !== undefined) throw violation({ timedOut: timeout }, expected, seen, claim);
}

/**
 * Asserts that the node sends a matching RPC within the liveness timeout.
 * @param since RPCs before this index of `peers.received` are ignored
 */
export function sendRpc(
  harness: Harness,
  expected: string,
  matches: CallPredicate,
  { since = harness.peers.received.length, ...claim }: Claim & { readonly since?: number } = {},
): Promise<void> {
  const seen = `n1 sent none for ${harness.time.livenessTimeoutMs} ms`;
  return eventually(harness.peers.waitForRpc(expected, matches, { since }), expected, seen, claim);
}

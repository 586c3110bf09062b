/** Lets a test wait for a state of the cluster instead of sleeping. */
import { inspect } from 'node:util';
import type { NodeId, Status } from '../formats/history/history.ts';
import { isClientEvent } from '../formats/history/operations.ts';
import { durationMsMax } from '../formats/plan/plan.ts';
import type { ManualDriver } from '../run/manual-driver.ts';
import { PreconditionError } from '../run/precondition-error.ts';
import type { RunContext } from '../run/run-context.ts';

type Unmet = false | null | undefined;
export type Condition<Value> = () => Value | Unmet | Promise<Value | Unmet>;

export interface WaitOptions {
  /** Default 10,000, or twenty election timeouts if that is longer. */
  readonly timeoutMs?: number;
}

/** Well below an election timeout, so that a test can act on a state before it passes. */
const pollIntervalMs = 20;
/** How long a call of the condition may continue after the timeout. */
const lastCallMs = 1_000;
/** Long enough for a status poll that is in flight to time out, and for the next one to get its response. */
const statusWithinMs = 2_500;

export async function waitFor<Value>(
  driver: ManualDriver,
  description: string,
  condition: Condition<Value>,
  { timeoutMs = 2 * driver.context.plan.recoverWithinMs }: WaitOptions = {},
): Promise<Value> {
  const { context } = driver;
  const untilNs = context.clock.nowNs() + timeoutMs * 1e6;
  const waiting = new AbortController();
  using _ = { [Symbol.dispose]: () => waiting.abort() };
  // A call of the condition may never return, for example if it sends a request to a paused node.
  const overdue = context
    .sleep(Math.min(timeoutMs, durationMsMax) + lastCallMs, waiting.signal)
    .then(() => undefined);
  for (;;) {
    driver.requireActive();
    const value = await Promise.race([condition(), overdue]);
    if (value !== false && value !== null && value !== undefined) return value;
    if (!(context.clock.nowNs() < untilNs))
      throw new PreconditionError(
        [
          `Timed out after ${timeoutMs / 1_000} s waiting for ${description}. The nodes' latest statuses:`,
          ...context.plan.nodes.map((node) => `    ${node}: ${describeNode(context, node)}`),
          ...lastOperation(context),
        ].join('\n'),
      );
    await context.sleep(pollIntervalMs);
  }
}

/**
 * Returns the response to the first status request that is sent after this call. The observer's regular polls
 * supply it, because the checks of the history assume that a node's polls do not overlap.
 */
export async function nextStatus(context: RunContext, node: NodeId): Promise<Status | undefined> {
  const { observer, controller, recorder } = context;
  const sinceNs = recorder.timeNs();
  const status = (): Status | undefined => observer.statusSince(node, sinceNs);
  await context.until(() => status() !== undefined || controller.state(node) !== 'up', statusWithinMs);
  return status();
}

function describeNode({ controller, observer }: RunContext, node: NodeId): string {
  const state = controller.state(node);
  if (state !== 'up') return state === 'lost' ? 'crashed or failed to start' : state;
  const status = observer.status(node);
  if (status === undefined) return 'does not respond';
  const { id: _id, features: _features, appliedHash: _hash, ...shown } = status;
  return inspect(shown, { breakLength: Infinity, compact: true });
}

function lastOperation({ recorder }: RunContext): string[] {
  const last = recorder.events.filter(isClientEvent).findLast(({ type }) => type !== 'invoke');
  return last === undefined
    ? []
    : [`The latest operation: ${last.f} of ${last.key} at ${last.node}, ${last.error ?? 'ok'}.`];
}

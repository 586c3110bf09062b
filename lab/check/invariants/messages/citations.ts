/**
 * Each record of the monitor keeps the message that it came from. A check that fails cites the messages of the records
 * that it has compared, so nothing has to look for them afterwards.
 */
import type { Call, RpcResponse } from '../../../formats/history/rpc.ts';
import type { Violation } from '../violation.ts';

/** The same object that was added to the `MessageIndex`. */
export type RaftMessage = Call | RpcResponse;

/** Undefined stands for a record that is still empty. */
export type CitedMessages = readonly (RaftMessage | undefined)[];

export interface MessageViolation extends Violation {
  /** The earlier messages that obliged the node to act otherwise. */
  readonly obligedBy: CitedMessages;
  /** Set if the message shows that the sender's log is wrong, but not what made it wrong. */
  readonly symptom?: 'lost-entry' | 'unknown-entry' | 'contradicted-commit';
}

/** @param cite runs only if there is a violation, because the checks run for every message */
export function citing(
  found: Violation | undefined,
  cite: () => CitedMessages,
): MessageViolation | undefined {
  return found && { ...found, obligedBy: cite() };
}

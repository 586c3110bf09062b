import type { NodeId } from '../formats/history/history.ts';
import { messageOf } from '../support/lab-error.ts';
import { redact } from '../support/secrets.ts';
import { statusOfProblem, type ProblemType } from './problem-types.ts';

/** Thrown by an adapter if a request has definitely not taken effect and never will. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly type: ProblemType;
  readonly leader: NodeId | undefined;

  constructor(type: ProblemType, message: string, leader?: NodeId) {
    // Followers refuse requests all the time, and capturing a stack trace is slow.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
    this.type = type;
    this.leader = leader;
  }
}

/** An adapter's error, in the form of the contract's error responses. */
export interface AdapterProblem {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly leader?: NodeId;
}

export function problemOf(error: unknown): AdapterProblem {
  const title = redact(messageOf(error));
  if (!(error instanceof Refusal)) return { type: 'about:blank', title, status: 500 };
  const { type, leader } = error;
  return { type, title, status: statusOfProblem[type], ...(leader !== undefined && { leader }) };
}

import type { Exchange } from './exchange.ts';
import { messageOf } from '../../support/lab-error.ts';
import type { FailedCheck, NotTriedCause } from './finding.ts';

/** Thrown by a check: the node does not keep the contract. */
export class Mismatch extends Error {
  override readonly name = 'Mismatch';
  readonly expected: string;
  readonly seen: string;
  readonly exchanges: readonly Exchange[];
  /** The output of a node that is to blame by not running, and a better hint than the check's own. */
  readonly more: Partial<Pick<FailedCheck, 'hint' | 'output'>>;

  constructor(
    expected: string,
    seen: string,
    exchanges: readonly Exchange[] = [],
    more: Mismatch['more'] = {},
  ) {
    super(`expected ${expected}, saw ${seen}`);
    this.expected = expected;
    this.seen = seen;
    this.exchanges = exchanges;
    this.more = more;
  }
}

/** Thrown by a check that cannot come to a judgement, with the reason. */
export class NotTriedError extends Error {
  override readonly name = 'NotTriedError';
  readonly why: NotTriedCause;

  constructor(why: NotTriedCause, reason: string) {
    super(reason);
    this.why = why;
  }

  /** The error itself if it is one of these; any other is a failure of the lab. */
  static from(error: unknown): NotTriedError {
    if (error instanceof NotTriedError) return error;
    return new NotTriedError('lab', `the lab failed: ${messageOf(error)}`);
  }
}

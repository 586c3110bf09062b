import type { SkipCause } from '../../check/check-result.ts';
import type { Exchange } from './exchange.ts';
import { messageOf } from '../../support/lab-error.ts';
import type { ApiFailure } from './api-result.ts';

/** Thrown by a check when a node violates the contract. */
export class Mismatch extends Error {
  override readonly name = 'Mismatch';
  readonly expected: string;
  readonly seen: string;
  readonly exchanges: readonly Exchange[];
  /**
   * Optional details for the report. `hint` replaces the check's default hint. `output` is the output of a
   * node that crashed or hung.
   */
  readonly overrides: Partial<Pick<ApiFailure, 'hint' | 'output' | 'summary' | 'wasAsleep' | 'provenRule'>>;
  /** The successful response whose data is wrong, if that is the violation. */
  readonly wrongData: Exchange | undefined;

  constructor(
    expected: string,
    seen: string,
    exchanges: readonly Exchange[] = [],
    overrides: Mismatch['overrides'] = {},
    wrongData?: Exchange,
  ) {
    super(`expected ${expected}, saw ${seen}`);
    this.expected = expected;
    this.seen = seen;
    this.exchanges = exchanges;
    this.overrides = overrides;
    this.wrongData = wrongData;
  }
}

/** Thrown by a check that can neither pass nor fail. The message is the reason. `lab` is an error in the lab. */
export class SkipError extends Error {
  override readonly name = 'SkipError';
  readonly skipCause: Exclude<SkipCause, 'not-applicable' | 'disk-faults'> | 'lab' | 'overload';
  /** Replaces the usual remedy for the cause. */
  readonly remedy: string | undefined;

  constructor(skipCause: SkipError['skipCause'], reason: string, remedy?: string) {
    super(reason);
    this.skipCause = skipCause;
    this.remedy = remedy;
  }

  /** Returns a `SkipError` unchanged, and wraps any other error as an error in the lab. */
  static from(error: unknown): SkipError {
    if (error instanceof SkipError) return error;
    return new SkipError('lab', `error in the lab: ${messageOf(error)}`);
  }
}

/**
 * The kinds of failure of the lab or its environment, which are never blamed on a node. `usage` means that
 * the user or calling code gave invalid input (exit code 64). Every other code means that the run could not
 * be started or finished (exit code 4).
 */
export type LabErrorCode =
  | 'usage'
  | 'engine'
  | 'image'
  | 'port'
  | 'store'
  | 'links'
  | 'environment'
  | 'interrupted';

/** `mendedBy` is the deprecated spelling of `fixedBy`. */
type LabErrorOptions = ErrorOptions & Partial<Record<'fixedBy' | 'mendedBy', LabError['fixedBy']>>;

export class LabError extends Error {
  override readonly name = 'LabError';
  readonly code: LabErrorCode;

  /** Command-line flags, with their values, that the user can add to make the failed command succeed. */
  readonly fixedBy: Readonly<Record<string, string>>;

  /** @param message the cause and the remedy, in one or two sentences */
  constructor(code: LabErrorCode, message: string, options: LabErrorOptions = {}) {
    super(message, options);
    this.code = code;
    this.fixedBy = options.fixedBy ?? options.mendedBy ?? {};
  }

  /** @deprecated Use `fixedBy`. */
  get mendedBy(): LabError['fixedBy'] {
    return this.fixedBy;
  }
}

/** Returns an error that the user or caller must fix. */
export function usage(message: string): LabError {
  return new LabError('usage', message);
}

/** Returns the message of a thrown value, which need not be an `Error`. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Returns the original error inside a `SuppressedError`. A `using` declaration throws such a wrapper if an
 * error occurs and the cleanup then fails too.
 */
export function firstCause(error: unknown): unknown {
  return error instanceof SuppressedError ? firstCause(error.suppressed) : error;
}

/**
 * Returns the error for a failed file write.
 * @param what the start of the message, such as "cannot write FILE"
 * @param advice a sentence that gives the remedy
 */
export function writeError(what: string, cause: unknown, advice: string): LabError {
  return new LabError('store', `${what}: ${messageOf(cause)}. ${advice}`, { cause });
}

/**
 * A failure of the lab or its environment, which is never blamed on a node. `usage` is the caller's to mend
 * (exit 64). Every other code means that the run could not be carried out or finished (exit 4).
 */
export type LabErrorCode =
  'usage' | 'engine' | 'image' | 'port' | 'store' | 'links' | 'environment' | 'interrupted';

export class LabError extends Error {
  override readonly name = 'LabError';
  readonly code: LabErrorCode;

  /** Flags, with their values, that the same command needs to work. */
  readonly mendedBy: Readonly<Record<string, string>>;

  /** @param message names the mistake and the remedy, in one or two sentences. */
  constructor(
    code: LabErrorCode,
    message: string,
    { mendedBy = {}, ...options }: ErrorOptions & Partial<Pick<LabError, 'mendedBy'>> = {},
  ) {
    super(message, options);
    this.code = code;
    this.mendedBy = mendedBy;
  }
}

/** A mistake of the user or of the caller. */
export function usage(message: string): LabError {
  return new LabError('usage', message);
}

/** The message of a thrown value, which need not be an `Error`. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** If cleanup fails after another error, `using` throws a `SuppressedError`. This returns the error that came first. */
export function firstCause(error: unknown): unknown {
  return error instanceof SuppressedError ? firstCause(error.suppressed) : error;
}

/** @param what a clause, as "cannot write FILE"; @param advice what to do, in a sentence. */
export function notStored(what: string, cause: unknown, advice: string): LabError {
  return new LabError('store', `${what}: ${messageOf(cause)}. ${advice}`, { cause });
}

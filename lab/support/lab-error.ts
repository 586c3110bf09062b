import { redact } from './secrets.ts';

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

type LabErrorOptions = ErrorOptions & Partial<Pick<LabError, 'fixedBy'>>;

export class LabError extends Error {
  override readonly name = 'LabError';
  readonly code: LabErrorCode;

  /** Command-line flags, with their values, that the user can add to make the failed command succeed. */
  readonly fixedBy: Readonly<Record<string, string>>;

  /** @param message the cause and the remedy, in one or two sentences. It may quote a command or its output. */
  constructor(code: LabErrorCode, message: string, options: LabErrorOptions = {}) {
    super(redact(message), options);
    this.code = code;
    this.fixedBy = options.fixedBy ?? {};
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
 * Returns the error for a failed file write, with the remedy for its cause.
 * @param what the start of the message, such as "cannot write FILE"
 * @param further a sentence that follows the remedy, such as how to resume
 */
export function writeError(what: string, cause: unknown, further = ''): LabError {
  const sentences = [`${what}: ${messageOf(cause)}.`, remedyFor(cause), further];
  return new LabError('store', sentences.filter((sentence) => sentence !== '').join(' '), { cause });
}

/**
 * Returns the error for a path that is found to be unwritable before any test has run.
 * @param option the flag that names the path
 */
export function outputError(path: string, cause: unknown, option: string): LabError {
  const { message } = writeError(`cannot write to ${path}`, cause, `${option} chooses another path.`);
  return new LabError(isDiskFull(cause) ? 'store' : 'usage', message, { cause });
}

function isDiskFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '');
}

function remedyFor(error: unknown): string {
  if (isDiskFull(error)) return 'Free some disk space.';
  const { code, path = 'the path', dest = path } = error as NodeJS.ErrnoException & { dest?: string };
  switch (code ?? '') {
    case 'EACCES':
    case 'EPERM':
      return 'Give your account write access there.';
    case 'EISDIR':
    case 'EEXIST':
    case 'ENOTEMPTY':
      return `Move or remove ${dest}.`;
    case 'EFBIG':
      return 'Raise the limit on the size of a file (ulimit -f).';
    case 'EMFILE':
      return 'Raise the limit on open files (ulimit -n).';
    default:
      return '';
  }
}

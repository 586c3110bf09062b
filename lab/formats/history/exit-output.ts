/** Extracts the part of a node's output that explains why it exited. */

interface ExitOutput {
  /** The message of the panic or exception, if the output has one. */
  readonly crash?: string;
  readonly lines: readonly string[];
}

/** How many of the last lines of the output are shown if the start of a stack trace cannot be found. */
const endMax = 20;
/**
 * How many lines of a stack trace are shown. The first frames are the failing code, while the last ones are
 * only runtime boilerplate.
 */
const stackMax = 12;

/** The first line of an uncaught error in various languages. The message may continue on the next line. */
const errorStarts: readonly RegExp[] = [
  // Go
  /^(?:panic|fatal error): .+/,
  // Rust
  /^thread '.*panicked at .+/,
  // Java
  /^Exception in thread ".*/,
  // C++ and C#
  /^(?:terminate called|Unhandled exception).*/i,
];

export function parseExitOutput(output: string): ExitOutput {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const at = Math.max(
    lines.findLastIndex((line) => errorStarts.some((pattern) => pattern.test(line))),
    thrownAt(lines),
  );
  const firstLine = lines[at];
  if (firstLine !== undefined) {
    const crash = firstLine.endsWith(':') ? `${firstLine} ${lines[at + 1]?.trim() ?? ''}` : firstLine;
    return { crash, lines: lines.slice(at, at + stackMax) };
  }
  const end = lines.slice(-endMax);
  const raised = raisedAt(lines);
  return raised === undefined ? { lines: end } : { crash: raised, lines: end };
}

/**
 * Returns the index in `lines` of an uncaught Node.js error, or -1. Node.js prints the error above its stack
 * trace, and its version as the last line.
 */
function thrownAt(lines: readonly string[]): number {
  if (lines.at(-1)?.startsWith('Node.js v') !== true) return -1;
  return lines.findLastIndex((line, at) => /^\S/.test(line) && lines[at + 1]?.startsWith('    at ') === true);
}

/** Returns the message of an uncaught Python exception, which is printed after its stack trace. */
function raisedAt(lines: readonly string[]): string | undefined {
  const stack = lines.findLastIndex((line) => line.startsWith('Traceback (most recent call last)'));
  return stack < 0 ? undefined : lines.slice(stack + 1).find((line) => /^\S/.test(line));
}

/** Extracts the part of a node's output that explains why it exited. */

interface ExitOutput {
  /** The message of the panic or exception, if the output has one. */
  readonly crash?: string;
  readonly lines: readonly string[];
}

/** Limits the lines shown from the end of the output, if no start of a stack trace is found. */
const endMax = 20;
/**
 * Limits the lines shown of a stack trace. Its first frames are the failing code, and its last ones are
 * runtime boilerplate.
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

/** Node.js prints the error above its stack trace, and its version as the last line. */
function thrownAt(lines: readonly string[]): number {
  if (lines.at(-1)?.startsWith('Node.js v') !== true) return -1;
  return lines.findLastIndex((line, at) => /^\S/.test(line) && lines[at + 1]?.startsWith('    at ') === true);
}

/** Python prints the error after its stack trace. */
function raisedAt(lines: readonly string[]): string | undefined {
  const stack = lines.findLastIndex((line) => line.startsWith('Traceback (most recent call last)'));
  return stack < 0 ? undefined : lines.slice(stack + 1).find((line) => /^\S/.test(line));
}

/** The part of a node's last output that says why it ended. */

interface LastWords {
  /** The message of the panic or exception, if the output has one. */
  readonly crash?: string;
  readonly lines: readonly string[];
}

/** A node without a crash says most at its end. */
const endMax = 20;
/** A stack begins with the code that failed, and ends with the code that every program has. */
const stackMax = 12;

/** How languages begin to tell of an error that nobody has caught. The message may go on in the next line. */
const beginnings: readonly RegExp[] = [
  // Go
  /^(?:panic|fatal error): .+/,
  // Rust
  /^thread '.*panicked at .+/,
  // Java
  /^Exception in thread ".*/,
  // C++, and C#
  /^(?:terminate called|Unhandled exception).*/i,
];

export function lastWords(output: string): LastWords {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const at = Math.max(
    lines.findLastIndex((line) => beginnings.some((one) => one.test(line))),
    thrownAt(lines),
  );
  const begins = lines[at];
  if (begins !== undefined) {
    const crash = begins.endsWith(':') ? `${begins} ${lines[at + 1]?.trim() ?? ''}` : begins;
    return { crash, lines: lines.slice(at, at + stackMax) };
  }
  const end = lines.slice(-endMax);
  const raised = raisedAt(lines);
  return raised === undefined ? { lines: end } : { crash: raised, lines: end };
}

/** Node says its version at its end, and its error above the stack. */
function thrownAt(lines: readonly string[]): number {
  if (lines.at(-1)?.startsWith('Node.js v') !== true) return -1;
  return lines.findLastIndex((line, at) => /^\S/.test(line) && lines[at + 1]?.startsWith('    at ') === true);
}

/** Python tells the error after its stack. */
function raisedAt(lines: readonly string[]): string | undefined {
  const stack = lines.findLastIndex((line) => line.startsWith('Traceback (most recent call last)'));
  return stack < 0 ? undefined : lines.slice(stack + 1).find((line) => /^\S/.test(line));
}

/** Asks a node for the latest write as it returns, before any message can repair its state. */

const writeLine = /^(?:try write (\S+) (?:at .* )?within|write (\S+))/;
const pauseLine = /^(?:try )?pause (.+?)(?: as \S+)?$/;
const endingLine = /^(?:try )?(?:heal|restart|resume|end)\b/;
const installLine = /^(?:try )?wait .*installs-snapshot/;

/**
 * Adds reads after each run of lines that end faults, and after each wait for a snapshot install. A paused node gets
 * its read earlier, so that the request waits in its socket beside the messages and the expired timers.
 */
export function withReadsAtReturn(lines: readonly string[]): string[] {
  let key: string | undefined;
  let paused: string[] = [];
  return lines.flatMap((line, at) => {
    const [, bounded, awaited] = writeLine.exec(line) ?? [];
    key = bounded ?? awaited ?? key;
    paused.push(...(pauseLine.exec(line)?.slice(1) ?? []));
    if (key === undefined || !(endingLine.test(line) || installLine.test(line))) return line;
    const isAsked = (other = ''): boolean => other.startsWith(`try read ${key} at`);
    const mayResume = paused.length > 0 && /^(?:try )?(?:resume|end)\b/.test(line);
    const before =
      mayResume && !isAsked(lines[at - 1])
        ? [`try read ${key} at ${paused.join(' ')} within 0.1 timeouts`]
        : [];
    if (/^(?:try )?(?:resume|end$)/.test(line)) paused = [];
    const next = lines[at + 1] ?? '';
    return [...before, line, ...(endingLine.test(next) || isAsked(next) ? [] : [`try read ${key} at all`])];
  });
}

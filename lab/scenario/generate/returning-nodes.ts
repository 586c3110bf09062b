/** Asks a node for the latest write as it returns, before any message can repair its state. */

/** A write that the scenario waits for. */
const writeLine = /^try write (\S+) (?:at .* )?within/;
const pauseLine = /^try pause (.+?)(?: as (\S+))?$/;
const endingLine = /^try (?:heal|restart|resume|end)\b/;
const installLine = /^try wait .*installs-snapshot/;

interface Pause {
  readonly nodes: string;
  readonly label: string | undefined;
}

/**
 * Adds reads after each run of lines that end faults, and after each wait for a snapshot install. A paused node gets
 * its read earlier, so that the request waits in its socket beside the messages and the expired timers.
 */
export function withReadsAtReturn(lines: readonly string[]): string[] {
  let key: string | undefined;
  const pauses = new Set<Pause>();
  return lines.flatMap((line, at) => {
    key = writeLine.exec(line)?.[1] ?? key;
    const [, nodes, label] = pauseLine.exec(line) ?? [];
    if (nodes !== undefined) pauses.add({ nodes, label });
    const ended = [...pauses].filter((pause) => ends(line, pause));
    for (const pause of ended) pauses.delete(pause);
    if (key === undefined || !(endingLine.test(line) || installLine.test(line))) return line;
    const read = `try read ${key} at`;
    const [previous = '', next = ''] = [lines[at - 1], lines[at + 1]];
    const resumed = ended.map((pause) => pause.nodes).join(' ');
    const hasRead = previous.startsWith(read) && previous.includes(' within ');
    return [
      ...(resumed === '' || hasRead ? [] : [`${read} ${resumed} within 0.1 timeouts`]),
      line,
      ...(endingLine.test(next) || next.startsWith(read) ? [] : [`${read} all`]),
    ];
  });
}

function ends(line: string, { label }: Pause): boolean {
  const [, verb, ...labels] = line.split(' ');
  return (
    verb === 'resume' || (verb === 'end' && (labels.length === 0 || labels.some((each) => each === label)))
  );
}

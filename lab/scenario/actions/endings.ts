/** The actions that end faults. Without nodes or labels, they end all faults of their kind. */
import type { Line, Nodes } from '../line.ts';

const ending =
  <Kind extends string>(kind: Kind) =>
  (line: Line): { kind: Kind; nodes?: Nodes } => ({
    kind,
    ...(line.peek() !== undefined && { nodes: line.nodes() }),
  });

function end(line: Line): { kind: 'end'; labels?: readonly string[] } {
  const labels = new Set<string>();
  while (line.peek() !== undefined) labels.add(line.text('a label'));
  return { kind: 'end', ...(labels.size > 0 && { labels: [...labels] }) };
}

export const endingVerbs = {
  heal: ending('heal'),
  restart: ending('restart'),
  resume: ending('resume'),
  'start-clients': ending('start-clients'),
  end,
};

import type { Action } from './actions/action.ts';
import type { Nodes } from './line.ts';

/** The nodes that miss the write, and the others that have it. No line can spell these names. */
export const electionNames = ['(behind)', '(ahead)'] as const;

/**
 * Returns what `elect` does on a shared clock. It leaves the node in a majority in which no other has the latest
 * write, so any Raft must elect it.
 */
export function electionOf(node: Nodes, timeoutMs: number): Action[] {
  const [behind, ahead] = electionNames;
  const write: Action = { kind: 'perform', f: 'write', key: 'elect', at: 'leader' };
  const isolate = (name: string, except: string): Action[] => [
    { kind: 'let', name, selector: 'minority', except: `${except}+${node}` },
    {
      kind: 'inject',
      label: name,
      fault: { kind: 'partition', shape: 'isolate', target: name, cut: 'black-hole' },
    },
  ];
  return [
    ...isolate(behind, 'leader'),
    write,
    ...isolate(ahead, behind),
    { kind: 'end', labels: [behind] },
    write,
    { kind: 'end', labels: [ahead] },
    { kind: 'wait', until: 'leads', nodes: node, withinMs: 2 * timeoutMs },
  ];
}

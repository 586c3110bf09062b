import type { Program } from '../../cluster/node-spec.ts';
import { nodeRecord, type NodeRecord } from '../../results/run-store/node-record.ts';
import { specOf, type SearchSubject } from './subject.ts';

/** Returns the `node.json` of a simulated run. Together with the plan, it determines the run. */
export function recordOf(
  subject: SearchSubject,
  simulated: NonNullable<NodeRecord['simulated']>,
): NodeRecord {
  const spec = specOf(subject);
  // Only a guest is a project.
  const program = 'node' in subject ? subject.node.program : (spec.program as Program);
  return { ...nodeRecord({ spec, program, kind: 'process' }), simulated };
}

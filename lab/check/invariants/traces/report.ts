import type { NodeTraceEvent, Violation } from '../violation.ts';

/** Records a violation, if there is one, with its term and the trace lines that prove it. */
export type ReportTraceViolation = (
  violation: Violation | undefined,
  context: Required<Pick<Violation, 'term'>> & Pick<Violation, 'operation'>,
  proof: readonly NodeTraceEvent[],
) => void;

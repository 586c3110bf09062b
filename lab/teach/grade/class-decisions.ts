/** Determines which decisions of the instructor apply to a class. */
import { gradedSoFar, type ClassRubricOptions } from './class-rubric.ts';
import { currentDecisions, type DecisionRecord, type Overrides } from './review/decision.ts';

export interface DecisionOptions extends ClassRubricOptions {
  readonly overrides?: Overrides | undefined;
}

/**
 * Returns the decisions in the journal of `out`, updated by the overrides file. That file is read only when the
 * instructor names it, so a submission gains nothing by leaving one somewhere.
 * @param merged the decisions in the journals of other folders
 */
export async function classDecisions(
  { out, overrides, logLine }: DecisionOptions,
  merged: readonly DecisionRecord[] = [],
): Promise<DecisionRecord[]> {
  const recorded = (await gradedSoFar(out)).outline?.decisions ?? [];
  return updatedDecisions([...recorded, ...merged], overrides, logLine);
}

export function updatedDecisions(
  records: readonly DecisionRecord[],
  overrides: Overrides | undefined,
  logLine: DecisionOptions['logLine'],
): DecisionRecord[] {
  const before = currentDecisions(records);
  const decided = before.filter(({ decision }) => decision !== undefined).map(({ submission }) => submission);
  if (overrides === undefined && decided.length > 0)
    logLine(
      'Your earlier overrides are kept. If you have edited their file, pass it again with --overrides.',
    );
  for (const id of decided)
    if (overrides?.has(id) === true && overrides.get(id) === undefined)
      logLine(`The decision about ${id} is withdrawn, because the overrides file does not list it.`);
  return currentDecisions(before, overrides);
}

/** Marks course code on which the scenarios could not do their job. */
import { hasScenariosThroughout } from '../rubric/counterexample-names.ts';
import { wholePart, type Part, type Rubric } from '../rubric/rubric.ts';
import { counterexampleResults, isHandwritten } from '../score/counterexample-results.ts';
import type { Grade } from '../score/grade.ts';
import { resultsOfCourseTests } from '../score/test-results.ts';
import { finalOutcome, type SubmissionProgress } from '../work/job.ts';
import type { Doubt } from './doubt.ts';

export function simulationDoubts(rubric: Rubric, progress: SubmissionProgress, grade: Grade): Doubt[] {
  if (!hasScenariosThroughout(rubric)) return [];
  const untried = ['not-attempted', 'unsupported', 'pending'];
  const parts = rubric.parts.filter((_, at) =>
    grade.parts[at]?.items.some(({ status }) => !untried.includes(status.state)),
  );
  return [...Map.groupBy(parts, (part) => reasonOf(part, progress))].flatMap(([reason, affected]) =>
    reason === undefined
      ? []
      : { kind: 'not-simulated', reason, items: affected.map(({ name }) => `${name}/${wholePart}`) },
  );
}

function reasonOf(part: Part, progress: SubmissionProgress): string | undefined {
  const whyRealTime = finalOutcome(progress, 'prepare')?.whyRealTime;
  if (whyRealTime !== undefined)
    return `No scenario ran, because ${whyRealTime}. The provisional score comes from tests in real time.`;
  const scenarios = counterexampleResults(part, progress).filter(isHandwritten);
  const { skipped = [], passed = [] } = Object.groupBy(scenarios, ({ outcome }) => outcome);
  if (scenarios.length === 0) return undefined;
  if (2 * skipped.length >= scenarios.length)
    return `${skipped.length} of ${scenarios.length} scenarios had no result: ${skipped[0]?.skipped?.reason}.`;
  // Harm is false if the simulator lacks something that the code finds under `go test`.
  return passed.length === 0 &&
    resultsOfCourseTests(part, progress)?.every(({ outcome }) => outcome === 'passed') === true
    ? "The code passes the course's tests, but no scenario. It may depend on something that the simulator lacks."
    : undefined;
}

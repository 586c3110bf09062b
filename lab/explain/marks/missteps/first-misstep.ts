/**
 * Finds the likeliest faulty line in a harmful run of course code. Harm shows in code that only passes on a wrong
 * state, such as the send on `applyCh`. So this looks for the first turn in which any node departs from Figure 2 in a
 * way that can lead to that harm. A correct design may depart from it too, so the result never decides a verdict.
 */
import type { SourceTrace } from '../../../formats/recording/program-run.ts';
import type { Mark, Recording } from '../../../formats/recording/recording.ts';
import { locationOf } from '../action.ts';
import { CourseRun } from './course-run.ts';
import { appliesReplacedEntry, disturbedApplier, wrongStartIndex } from './deliveries.ts';
import { electionAudits } from './elections.ts';
import { logAudits } from './logs.ts';
import type { Audit, Misstep } from './misstep.ts';
import { repeatedSetback } from './stalls.ts';

function first(run: CourseRun, audits: readonly Audit[]): Misstep | undefined {
  for (const turn of run.turns)
    for (const audit of audits) {
      const misstep = audit(turn, run);
      if (misstep !== undefined) return misstep;
    }
  return undefined;
}

const finders: Readonly<Partial<Record<string, (run: CourseRun) => Misstep | undefined>>> = {
  'two-leaders': (run) => first(run, electionAudits),
  'different-commands': (run) =>
    first(run, [...electionAudits, ...logAudits]) ?? first(run, [appliesReplacedEntry]),
  crash(run) {
    const crash = run.turns.find(({ exception }) => exception !== undefined);
    return crash && (wrongStartIndex(crash, run) ?? disturbedApplier(crash, run));
  },
  'no-progress': repeatedSetback,
};

/** Returns undefined for other nodes than course code, and if the lab cannot read the node's messages. */
export function firstMisstep(
  recording: Recording,
  trace: Pick<SourceTrace, 'events' | 'steps' | 'applied'>,
  harm: string,
): Mark | undefined {
  if (!trace.steps.some(({ event, response }) => event !== undefined && response?.voteGranted === true))
    return undefined;
  const run = new CourseRun(recording, trace);
  const misstep = finders[harm]?.(run);
  if (misstep === undefined) return undefined;
  const { index, node, atNs } = misstep.turn;
  const { file, line, action } = locationOf({ ...misstep, atNs }, node, run.sources);
  return { event: index, at: { file, line }, values: [], reason: action };
}

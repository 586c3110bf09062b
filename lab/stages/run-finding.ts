/** Describes the failure of a run as a finding. */
import { raftRules } from '../check/rules/rules.ts';
import { impactsOf } from '../check/severity.ts';
import type { Judgement } from '../check/verdict.ts';
import { stuck, worstFirst } from '../check/rules/impacts.ts';
import { exitIn } from '../results/report/crash-lines.ts';
import { failedScenarioFile } from '../results/report/failed-scenario.ts';
import { exitLocation } from '../results/report/node-output.ts';
import type { RunInfo } from '../results/report/run-info.ts';
import { failureToExplain, buildStory } from '../explain/story/build-story.ts';
import { isObserved } from '../explain/story/select-finding.ts';
import type { Finding } from './result.ts';

export function findingOfRun(
  judgement: Judgement,
  { source, directory: run, shrunkScenario }: RunInfo,
): Omit<Finding, 'screen'> {
  const { cause, properties, facts } = judgement;
  const evidence = failureToExplain(properties)?.evidence[0];
  const exit = evidence && exitIn(evidence, facts.history);
  const location = source?.location ?? (exit && exitLocation(exit.node ?? 'a node', exit.output));
  const scenario = shrunkScenario && 'text' in shrunkScenario ? `${run}/${failedScenarioFile}` : undefined;
  const common = { name: `seed ${facts.plan.seed}`, location, run, scenario };
  const impacts = properties
    .filter(({ outcome }) => outcome === 'failed')
    .flatMap((property) =>
      impactsOf(property, cause && isObserved(cause) ? raftRules[cause.rule].impact : undefined),
    );
  const [worst = stuck] = impacts.toSorted(worstFirst);
  return {
    ...common,
    ...worst,
    symptom: cause?.rule ?? evidence?.rule ?? (exit && 'crash'),
    provenRule: buildStory(judgement)?.rule,
    ...(cause && !isObserved(cause) && { isInferred: true }),
  };
}

/** Describes the failure of a run as a finding. */
import { bypassedLinks } from '../check/judged-by.ts';
import type { PropertyResult } from '../check/property.ts';
import { isRaftRule, raftRules } from '../check/rules/rules.ts';
import type { Judgement } from '../check/verdict.ts';
import { crashed, stuck, worstFirst, type Impact } from '../check/rules/impacts.ts';
import { exitIn } from '../results/report/crash-lines.ts';
import { failedScenarioFile } from '../results/report/failed-scenario.ts';
import { exitLocation } from '../results/report/node-output.ts';
import type { RunInfo } from '../results/report/run-info.ts';
import { failureToExplain, buildStory } from '../explain/story/build-story.ts';
import { isObserved } from '../explain/story/select-finding.ts';
import type { Finding } from './result.ts';

const inconsistent: Impact = {
  severity: 'data',
  consequence: 'Clients can read wrong data, or lose a write.',
};

const untestable: Impact = {
  severity: 'progress',
  consequence: 'The lab cannot partition these nodes, so it cannot test them.',
};

/** The consequences of the safety properties whose failure shows no wrong data. */
const withoutDataLoss: Readonly<Partial<Record<string, string>>> = {
  answers: 'Clients get responses that they cannot use.',
  budget: 'Needless traffic can saturate the network.',
  compaction: 'The log can grow until the disk or the memory is full.',
};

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

/** @param diagnosed may describe the consequence more exactly, but never changes the severity */
export function impactsOf({ name, concern, evidence }: PropertyResult, diagnosed?: Impact): Impact[] {
  // `core` is an assertion in a simulated node. The simulator's other invariants have the names of their rules.
  if (name === 'alive' || name === 'core') return [crashed];
  if (name === bypassedLinks) return [untestable];
  const ofRules = isRaftRule(name)
    ? [raftRules[name].impact]
    : evidence.flatMap(({ rule, impact }) => impact ?? (rule === undefined ? [] : raftRules[rule].impact));
  if (concern === 'safety' && ofRules.length > 0) return ofRules;
  const consequence = withoutDataLoss[name];
  if (consequence !== undefined) return [{ severity: 'progress', consequence }];
  const observed = concern === 'safety' ? inconsistent : stuck;
  return [diagnosed?.severity === observed.severity ? diagnosed : observed];
}

/** Derives the result of a stage from the verdict of a run. */
import { reportedJudgement } from '../check/expected/compare-run.ts';
import { acceptedCheck } from '../check/expected/expected-failures.ts';
import { withEvidence } from '../check/property.ts';
import { describeSurvived } from '../check/survived.ts';
import { untestedIn } from '../check/untested.ts';
import type { Judgement } from '../check/verdict.ts';
import { impactOfRun } from '../explain/story/run-impact.ts';
import { isObserved } from '../explain/story/select-finding.ts';
import { exitIn } from '../results/report/crash-lines.ts';
import { failedScenarioFile } from '../results/report/failed-scenario.ts';
import { exitLocation } from '../results/report/node-output.ts';
import { renderResults } from '../results/report/results.ts';
import { runFailure } from '../results/report/run-failure.ts';
import type { RunInfo } from '../results/report/run-info.ts';
import { buildStory, failureToExplain } from '../explain/story/build-story.ts';
import type { Language } from '../explain/story/text.ts';
import { countOf } from '../support/count-of.ts';
import type { CheckedRun, Finding, StageCheck, StageResult } from './result.ts';
import { withScreen } from './findings.ts';

export function runResult(
  whole: Judgement,
  info: RunInfo,
  language = terminalLanguage(),
): StageResult<CheckedRun> {
  const results = renderResults(whole, info);
  const judgement = reportedJudgement(whole);
  const { verdict, properties, skipped, comparison, facts } = judgement;
  const { seed, voters } = facts.plan;
  const accepted = (comparison?.expected ?? []).map((failure) => {
    const isStall = whole.properties.some(
      ({ name, concern }) => name === failure.property && concern === 'liveness',
    );
    return acceptedCheck(failure, isStall ? 'liveness' : 'safety');
  });
  const checks: StageCheck[] = [...properties, ...accepted, ...skipped];
  const run = { whole, judgement, info, results };
  const common = { checks, comparison, report: `${info.directory}/report.html`, run, evidence: run };
  if (verdict === 'fail') {
    const findings = [findingOfRun(judgement, info, language), ...furtherHarms(judgement, info, language)];
    const failure = failureToExplain(properties);
    const explained = checks.map((check) => (check === failure ? { ...check, findings } : check));
    return { ...common, checks: explained, seed, summary: `the run with seed ${seed} failed` };
  }
  if (verdict !== 'pass') {
    const screen = runFailure(judgement, info, language);
    return { ...common, checks: withScreen(checks, screen), seed, summary: screen.headline };
  }
  const faults = facts.steps.filter(({ last }) => last.value.stage === 'over').length;
  return {
    ...common,
    summary: `${countOf(results.operations.ok, 'operation')} on ${voters.length} nodes under ${countOf(faults, 'fault')}`,
    survived: {
      counts: results.survived,
      text: `The cluster survived ${describeSurvived(results.survived)}.`,
    },
    notes: info.notes ?? [],
    ...(facts.localReads && { localReads: facts.localReads }),
    untested: {
      topics: untestedIn(judgement).map(({ en }) => en),
      additions: info.additions ?? [],
    },
  };
}

/** Returns a finding for each harm besides the one that the run's screen explains. */
function furtherHarms(judgement: Judgement, info: RunInfo, language: Language): Finding[] {
  const explained = buildStory(judgement)?.evidence.harm;
  // The source lines and the scenario are those of the explained failure.
  const { source: _source, shrunkScenario: _scenario, reproducer: _reproducer, ...general } = info;
  return judgement.properties.flatMap((property) =>
    [...Map.groupBy(property.evidence, ({ harm }) => harm)].flatMap(([harm, evidence]) => {
      if (harm === undefined || explained === undefined || harm === explained) return [];
      const alone = { ...judgement, properties: [withEvidence(property, evidence)], cause: undefined };
      return findingOfRun(alone, general, language);
    }),
  );
}

/** @param judgement the verdict of a failed run, without the expected failures */
export function findingOfRun(judgement: Judgement, info: RunInfo, language?: Language): Finding {
  const { cause, properties, facts } = judgement;
  const { source, directory, shrunkScenario } = info;
  const evidence = failureToExplain(properties)?.evidence[0];
  const exit = evidence && exitIn(evidence, facts.history);
  return {
    ...impactOfRun(judgement),
    name: `seed ${facts.plan.seed}`,
    symptom: cause?.rule ?? evidence?.rule ?? (exit && 'crash'),
    provenRule: buildStory(judgement)?.rule,
    ...(cause && !isObserved(cause) && { isInferred: true }),
    location: source?.location ?? (exit && exitLocation(exit.node ?? 'a node', exit.output)),
    run: directory,
    scenario: shrunkScenario && 'text' in shrunkScenario ? `${directory}/${failedScenarioFile}` : undefined,
    screen: runFailure(judgement, info, language),
  };
}

export function terminalLanguage(): Language {
  return process.env.RAFT_LAB_LANG?.startsWith('zh') === true ? 'zh' : 'en';
}

/** Derives the result of a stage from the verdict of a run. */
import { reportedJudgement } from '../check/expected/compare-run.ts';
import { acceptedCheck } from '../check/expected/expected-failures.ts';
import { withEvidence } from '../check/property.ts';
import { describeSurvived } from '../check/survived.ts';
import { untestedIn } from '../check/untested.ts';
import type { Judgement } from '../check/verdict.ts';
import { severityRow, type FailureScreen } from '../results/report/failure-screen.ts';
import { headline } from '../results/report/headline.ts';
import { heldGroups } from '../results/report/held.ts';
import { runOutput, withNodeOutput } from '../results/report/node-output.ts';
import { renderResults, type Results } from '../results/report/results.ts';
import { runFailure } from '../results/report/run-failure.ts';
import { testedOf, type RunInfo } from '../results/report/run-info.ts';
import { scenarioLines } from '../results/report/scenario-table.ts';
import { buildStory } from '../explain/story/build-story.ts';
import type { Language } from '../explain/story/text.ts';
import { countOf } from '../support/count-of.ts';
import type { Finding, StageResult } from './result.ts';
import { findingOfRun } from './run-finding.ts';
import type { NodeLogs } from '../formats/history/free-form-lines.ts';

export interface CheckedRun {
  /** The verdict with all failures, including the expected ones. */
  readonly whole: Judgement;
  /** The verdict without the expected failures. */
  readonly judgement: Judgement;
  readonly info: RunInfo;
  readonly results: Results;
  /** Set if the run is not stored in a folder. */
  readonly inMemory?: { readonly logs: NodeLogs; readonly digest: string };
}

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
  const checks = [...properties, ...accepted, ...skipped];
  const evidence = { whole, judgement, info, results };
  const report = `${info.directory}/report.html`;
  if (verdict !== 'pass') {
    const screen = runScreen(judgement, info, language);
    const summary = verdict === 'fail' ? `the run with seed ${seed} failed` : screen.headline;
    const findings =
      verdict === 'fail'
        ? [{ ...findingOfRun(judgement, info), screen }, ...furtherHarms(judgement, info, language)]
        : [];
    return { checks, summary, screen, findings, comparison, seed, report, results, evidence };
  }
  const faults = facts.steps.filter(({ last }) => last.value.stage === 'over').length;
  return {
    checks,
    summary: `${countOf(results.operations.ok, 'operation')} on ${voters.length} nodes under ${countOf(faults, 'fault')}`,
    scenarioLines: scenarioLines(results.scenarios ?? []),
    survived: {
      counts: results.survived,
      text: `The cluster survived ${describeSurvived(results.survived)}.`,
    },
    notes: info.notes ?? [],
    held: heldGroups(properties),
    ...(facts.localReads && { localReads: facts.localReads }),
    untested: {
      topics: untestedIn(judgement).map(({ en }) => en),
      additions: info.additions ?? [],
    },
    comparison,
    report,
    results,
    evidence,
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
      return { ...findingOfRun(alone, general), screen: runScreen(alone, general, language) };
    }),
  );
}

/** Explains a run that did not pass. */
export function runScreen(judgement: Judgement, info: RunInfo, language = terminalLanguage()): FailureScreen {
  const { verdict, properties } = judgement;
  const failure = verdict === 'fail' ? runFailure(judgement, info, language) : undefined;
  if (failure !== undefined)
    return { ...failure, facts: [...(failure.facts ?? []), severityRow(findingOfRun(judgement, info))] };
  const open = properties.filter((property) => property.outcome !== 'passed');
  const screen: FailureScreen = {
    verdict: verdict === 'error' ? 'error' : 'undecided',
    headline: headline(judgement)[language],
    node: testedOf(info),
    facts: open.map(({ name, evidence }) => ['reason', `${name}: ${evidence[0]?.summary ?? 'inconclusive'}`]),
    notes: (info.notes ?? []).map((note) => ['note', note]),
    replay: info.replay,
    report: `${info.directory}/report.html`,
    links: [],
  };
  return withNodeOutput(screen, runOutput(judgement, info));
}

export function terminalLanguage(): Language {
  return process.env.RAFT_LAB_LANG?.startsWith('zh') === true ? 'zh' : 'en';
}

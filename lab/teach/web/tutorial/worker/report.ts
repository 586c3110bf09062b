/** Takes from the evidence of a checkpoint what the command line would write into its reports. */
import { raftRules } from '../../../../check/rules/rules.ts';
import { realNode } from '../../../../conformance/harness/settings.ts';
import { caseViewerPage } from '../../../../conformance/report/case-viewer.ts';
import { NodeNotTestable } from '../../../../conformance/fixture/node-not-testable.ts';
import { isUnmetCase, withTranscript } from '../../../../conformance/fixture/case-result.ts';
import type { NodeLogs } from '../../../../formats/history/free-form-lines.ts';
import type { Recording } from '../../../../formats/recording/recording.ts';
import type { Row } from '../../../../results/report/failure-screen.ts';
import { runViewerPage } from '../../../../results/report/run-viewer.ts';
import type { ConformanceEvidence } from '../../../../conformance/stages/evidence.ts';
import type { SelectionEvidence } from '../../../stages/selection-stage.ts';
import type { Locale } from '../protocol.ts';

export interface Report {
  readonly logs: NodeLogs;
  readonly recording?: Recording | undefined;
  readonly viewer?: () => string | undefined;
  /** What the screen lacks: the seed of a run, or the rule of a test case in the reader's language. */
  readonly rows?: readonly Row[];
}

export function reportOf({ api, cases, search }: SelectionEvidence, locale: Locale): Report | undefined {
  const [run] = search?.evidence.runs ?? [];
  if (run?.inMemory !== undefined) {
    const { judgement, info, inMemory } = run;
    return {
      logs: inMemory.logs,
      recording: info.source?.recording,
      viewer: () => runViewerPage(judgement, info.source),
      rows: [['seed', `${judgement.facts.plan.seed}, digest ${inMemory.digest}`]],
    };
  }
  return (cases && caseReport(cases.evidence, locale)) ?? api?.evidence.output;
}

function caseReport({ results, run: { obstacle } }: ConformanceEvidence, locale: Locale): Report | undefined {
  const unmet = results.find(isUnmetCase);
  if (unmet === undefined) return undefined;
  const shown =
    obstacle instanceof NodeNotTestable
      ? { ...withTranscript(unmet, obstacle.evidence), output: obstacle.output }
      : unmet;
  const { output = '' } = shown;
  const { provenRule: rule } = unmet;
  return {
    logs: new Map([[realNode, output]]),
    recording: unmet.recording,
    viewer: () => caseViewerPage({ ...shown, output }),
    rows: locale === 'zh' && rule !== undefined ? [['translation', raftRules[rule].correct.zh]] : [],
  };
}

/** Writes the reports and the reproducers of a run of test cases. */
import { join } from 'node:path';
import { clusterFlag, describeNode } from '../../cluster/node-spec.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { verdictOf, type EndedStage } from '../../stages/run-stages.ts';
import { casesFormat } from '../../stages/stage-junit.ts';
import { writeCiReports } from '../../stages/stage-reports.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';
import { replayOfFile, saveTests } from '../../stages/save-reproducer.ts';
import type { StageContext } from '../../stages/stage.ts';
import { saveOutput } from '../report/case-output.ts';
import type { PageOptions } from '../report/html.ts';
import type { SuiteOutcome } from '../report/suite-failure.ts';
import { writeSuiteReports } from '../report/write-suite-reports.ts';
import { writeReproducer } from '../reproducer/reproducer.ts';
import { NodeNotTestable } from '../runner/node-not-testable.ts';
import { failedCases } from '../runner/suite-result.ts';
import type { FailedResult, TestResult } from '../runner/test-result.ts';
import { reproducerOfCase } from '../shrink/shrink-run.ts';
import { startOutput } from './case-screens.ts';
import type { ConformanceEvidence } from './evidence.ts';
import { signedRecord } from '../../results/run-store/signed-record.ts';

export interface CaseFiles {
  /** The folder for the reports, such as `rules.html`. */
  readonly folder: string;
  /** Where the next call looks for the worst failure. The reproducer of every failure is next to the reports. */
  readonly reproducerFile?: string | undefined;
  /** Saves further pages into the folder, and returns the links from the test cases to them. */
  readonly saveLinked?:
    | ((folder: string, results: readonly TestResult[]) => Promise<PageOptions['linkOf']>)
    | undefined;
}

interface SavedCases extends ConformanceEvidence {
  /** How many test cases were selected. */
  readonly selected: number;
  readonly explain: (replays: SuiteOutcome['replays']) => PageOptions['screen'];
  readonly worst: FailedResult | undefined;
}

/** Resolves with what the screens of the test cases refer to. */
export async function saveCases(
  node: TestedNode,
  context: StageContext,
  files: CaseFiles,
  cases: SavedCases,
): Promise<Pick<SuiteOutcome, 'report' | 'replays'>> {
  const { folder, saveLinked } = files;
  const linkOf = await saveLinked?.(folder, cases.results);
  if (cases.run.obstacle instanceof NodeNotTestable)
    await saveOutput(folder, startOutput, cases.run.obstacle);
  const replays = await saveReproducers(node, context, files, cases);
  const [screen, record] = [cases.explain(replays), signedRecord(nodeRecord(node), context.out)];
  return { replays, report: await writeSuiteReports(folder, { ...cases, screen, linkOf, record }) };
}

export function saveCaseVerdict(
  node: TestedNode,
  { folder }: CaseFiles,
  stage: EndedStage,
  headline: string,
): Promise<void> {
  return writeCiReports(folder, describeNode(node.spec), { ...verdictOf([stage]), headline }, casesFormat);
}

/** Returns the commands that replay the saved reproducers, by test case. */
async function saveReproducers(
  node: TestedNode,
  context: StageContext,
  { folder, reproducerFile }: CaseFiles,
  { run, results, worst }: SavedCases,
): Promise<Map<string, string>> {
  const commands = new Map<string, string>();
  for (const result of failedCases(results)) {
    const { testCase, seen, crash } = result;
    const file = join(folder, `${testCase.name}.json`);
    // The remaining failure is that of a node which did not start.
    if (!run.results.includes(result)) {
      commands.set(startOutput, await saveTests(file, `--only ${testCase.name}`, node, context));
      continue;
    }
    const reproducer = reproducerOfCase(
      testCase.name,
      seen,
      signedRecord(nodeRecord(node), context.out),
      crash?.point,
    );
    await writeReproducer(file, reproducer);
    if (result === worst && reproducerFile !== undefined) await writeReproducer(reproducerFile, reproducer);
    commands.set(testCase.name, replayOfFile(file, node.spec, context, ...clusterFlag(node.spec)));
  }
  return commands;
}

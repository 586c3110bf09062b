/** `test --plan` with several files: one run for each, and one JUnit test for each. */
import { statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { asOneCheck, screenOf } from '../stages/findings.ts';
import { EvidenceCopies } from '../stages/report/evidence-copies.ts';
import { writeVerifyReport } from '../stages/report/write-verify-report.ts';
import { exitCodeOf, outcomeOf, type CheckedRun, type StageResult } from '../stages/result.ts';
import { runStages, verdictOf, type EndedStage, type VerifyOutcome } from '../stages/run-stages.ts';
import { verdictWord } from '../stages/stage-lines.ts';
import { removeStageReports, summaryFile, verifyFile, writeCallReports } from '../stages/stage-reports.ts';
import type { Stage } from '../stages/stage.ts';
import { usage } from '../support/lab-error.ts';

interface PlanRunner<File> {
  /** The description of the node under test. */
  readonly node: string;
  /** Gets `junit.xml`, `summary.md` and `verify.html` for all files. */
  readonly out: string;
  /** No file starts after it has aborted. */
  readonly signal: AbortSignal;
  logLine(line: string): void;
  run(planFile: File): Promise<StageResult<CheckedRun> | VerifyOutcome>;
}

const namesNode = (path: string): boolean =>
  /^raft-lab\.json$|\.go$/.test(basename(path)) ||
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** `--plan` takes all words up to the next flag, and so the node's folder if that follows. */
export function separateFolder(
  [first, ...rest]: readonly string[],
  given: string | undefined,
): { readonly files: readonly string[]; readonly folder: string | undefined } {
  const [folder, second] = [...(given === undefined ? [] : [given]), ...rest.filter(namesNode)];
  if (second !== undefined) throw usage(`Name one folder to test, and not both ${folder} and ${second}.`);
  const files = first === undefined ? [] : [first, ...rest.filter((path) => !namesNode(path))];
  return { files: [...new Set(files)], folder };
}

/**
 * Runs every file, also after a failure, until the user interrupts.
 * @returns the worst exit code
 */
export async function testPlans<File extends { readonly file: string }>(
  plans: readonly File[],
  runner: PlanRunner<File>,
): Promise<number> {
  const { node, out, signal } = runner;
  const stages = plans.map(({ file }) => notRun(file));
  const copies = new EvidenceCopies();
  // The reports are current before each run, so those of a killed job name the files that did not run.
  const writeReports = async (): Promise<void> => {
    // A file with separate clocks has written a page with only its own verdict.
    await rm(join(out, verifyFile), { force: true });
    await writeCallReports(out, node, verdictOf(stages), { suite: 'raft-lab test' });
  };
  const stageOf = (planFile: File, at: number): Stage => ({
    name: planFile.file,
    isFile: true,
    async run() {
      await writeReports();
      runner.logLine(`${at === 0 ? '' : '\n'}Plan ${at + 1} of ${plans.length}: ${planFile.file}`);
      return asOneTest(planFile.file, await runner.run(planFile));
    },
  });
  const onEnd = ({ name }: Stage, stage: EndedStage | undefined): void => {
    if (stage === undefined) return;
    stages[plans.findIndex(({ file }) => file === name)] = stage;
    copies.add(stage);
    if (outcomeOf(stage) === 'failed') runner.logLine(`${name} failed: ${screenOf(stage)?.headline}`);
  };
  await removeStageReports(out);
  await runStages(
    plans.map((planFile, at) => [stageOf(planFile, at)]),
    { out, signal },
    { onEnd },
  );
  await writeReports();
  await writeVerifyReport(out, node, verdictOf(stages), copies);
  const width = Math.max(...plans.map(({ file }) => file.length));
  const lineOf = (stage: EndedStage): string =>
    `${verdictWord(exitCodeOf(stage)).padEnd(9)}  ${stage.name.padEnd(width)}  ${stage.summary}`;
  const passed = stages.filter((stage) => exitCodeOf(stage) === 0).length;
  runner.logLine(
    signal.aborted
      ? `${passed} of ${plans.length} files had passed: ${join(out, summaryFile)}`
      : ['', ...stages.map(lineOf)].join('\n'),
  );
  return verdictOf(stages).exitCode;
}

function notRun(name: string): EndedStage {
  const skip = { reason: 'the command ended before this file had a verdict', remedy: 'Run it again.' };
  const check = { name, outcome: 'skipped', cause: 'no-evidence', isRequired: true, ...skip } as const;
  return { name, ms: 0, summary: 'not run', checks: [check], evidence: undefined };
}

function asOneTest(name: string, result: StageResult<CheckedRun> | VerifyOutcome): StageResult {
  if ('stages' in result) {
    const [stage = notRun(name)] = result.stages;
    // A simulation error concerns only its own file.
    return { ...stage, checks: [asOneCheck(name, stage.checks)], blocks: false };
  }
  const { checks, untested, evidence } = result;
  return {
    summary: evidence.info.directory,
    checks: [asOneCheck(name, checks)],
    untested,
    evidence: undefined,
  };
}

/** `test --plan` with several files: one run for each, and one JUnit test for each. */
import { statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { totalMs } from '../results/report/run-info.ts';
import { asOneCheck, screenOf } from '../stages/findings.ts';
import { EvidenceCopies } from '../stages/report/evidence-copies.ts';
import { writeVerifyReport } from '../stages/report/write-verify-report.ts';
import { exitCodeOf, outcomeOf, type StageResult } from '../stages/result.ts';
import type { CheckedRun } from '../stages/run-result.ts';
import { verdictOf, type EndedStage, type VerifyOutcome } from '../stages/run-stages.ts';
import { verdictWord } from '../stages/stage-lines.ts';
import { removeStageReports, summaryFile, verifyFile, writeCiReports } from '../stages/stage-reports.ts';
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
  const stages = plans.map(({ file }) => notRun(file));
  // The reports are current after each run, so those of a killed job name the files that did not run.
  const writeReports = async (): Promise<void> => {
    // A file with separate clocks has written a page with only its own verdict.
    await rm(join(runner.out, verifyFile), { force: true });
    await writeCiReports(runner.out, runner.node, verdictOf(stages), { suite: 'raft-lab test' });
  };
  const copies = new EvidenceCopies();
  await removeStageReports(runner.out);
  await writeReports();
  for (const [at, planFile] of plans.entries()) {
    if (runner.signal.aborted) break;
    runner.logLine(`${at === 0 ? '' : '\n'}Plan ${at + 1} of ${plans.length}: ${planFile.file}`);
    const stage = ended(planFile.file, await runner.run(planFile));
    stages[at] = stage;
    copies.add(stage);
    if (outcomeOf(stage) === 'failed') runner.logLine(`${stage.name} failed: ${screenOf(stage)?.headline}`);
    await writeReports();
  }
  await writeVerifyReport(runner.out, runner.node, verdictOf(stages), copies);
  const width = Math.max(...plans.map(({ file }) => file.length));
  const lineOf = (stage: EndedStage): string =>
    `${verdictWord(exitCodeOf(stage)).padEnd(9)}  ${stage.name.padEnd(width)}  ${stage.summary}`;
  const passed = stages.filter((stage) => exitCodeOf(stage) === 0).length;
  runner.logLine(
    runner.signal.aborted
      ? `${passed} of ${plans.length} files had passed: ${join(runner.out, summaryFile)}`
      : ['', ...stages.map(lineOf)].join('\n'),
  );
  return verdictOf(stages).exitCode;
}

function notRun(name: string): EndedStage {
  const skip = { reason: 'the command ended before this file', remedy: 'Run it again.' };
  const check = { name, outcome: 'skipped', cause: 'no-evidence', isRequired: true, ...skip } as const;
  return { name, ms: 0, summary: 'not run', checks: [check], evidence: undefined };
}

function ended(name: string, result: StageResult<CheckedRun> | VerifyOutcome): EndedStage {
  if ('stages' in result) {
    const [stage = notRun(name)] = result.stages;
    return { ...stage, name, checks: [asOneCheck(name, stage.checks)] };
  }
  const { checks, untested, evidence } = result;
  const { directory, durationsMs } = evidence.info;
  const ms = totalMs(durationsMs);
  return {
    name,
    ms,
    summary: directory,
    checks: [asOneCheck(name, checks)],
    untested,
    evidence: undefined,
  };
}

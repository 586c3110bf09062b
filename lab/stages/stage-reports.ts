/** Writes the overall reports of stages: `junit.xml` with every check, `summary.md` for a CI job, and `findings.html`. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { screenToJson } from '../results/report/failure-screen.ts';
import { junitXml, type JunitCase } from '../results/report/junit-xml.ts';
import { codeBlock, markdownDocument, markdownText } from '../results/report/markdown.ts';
import { renderFailure } from '../results/report/render-failure.ts';
import { describeSkip } from '../support/check-outcome.ts';
import { replaceFile } from '../support/replace-file.ts';
import { findingsPage } from './findings-page.ts';
import { screenOf } from './findings.ts';
import {
  countExpected,
  failedName,
  outcomeOf,
  skippedChecks,
  type CheckResult,
  type Finding,
} from './result.ts';
import { verdictOf, type EndedStage, type Verdict } from './run-stages.ts';
import { notTestedLines, verdictWords } from './stage-lines.ts';

const [junitFile, summaryFile] = ['junit.xml', 'summary.md'];
export const findingsFile = 'findings.html';
/** A file has room for more of a failure than a terminal. */
const failureLines = 120;

/** Keeps the reports of an earlier call from being mistaken for those of a call that ends with an error. */
export async function removeStageReports(folder: string): Promise<void> {
  for (const file of [junitFile, summaryFile, findingsFile]) await rm(join(folder, file), { force: true });
}

/**
 * @param node the description of the node under test
 * @returns the path of `summary.md`
 */
export async function writeStageReports(
  folder: string,
  node: string,
  stages: readonly EndedStage[],
  verdict = verdictOf(stages),
): Promise<string> {
  await replaceFile(join(folder, junitFile), toJunit(node, verdict));
  await replaceFile(join(folder, summaryFile), toMarkdown(node, verdict));
  if (verdict.findings.length > 0)
    await replaceFile(join(folder, findingsFile), findingsPage(node, verdict.findings, folder));
  return join(folder, summaryFile);
}

function toJunit(node: string, { stages, exitCode, screen }: Verdict): string {
  const suites = stages.map((stage) => {
    const cases = stage.checks.map((check) => junitCase(check, stage));
    return { name: stage.name, ms: stage.ms, properties: { node }, cases };
  });
  // An interrupted call must not look green.
  const isExplained = exitCode === verdictOf(stages).exitCode;
  const rest: JunitCase = {
    name: 'all stages',
    outcome: 'error',
    type: 'undecided',
    message: screen?.headline ?? '',
  };
  const ms = stages.reduce((sum, stage) => sum + stage.ms, 0);
  return junitXml('raft-lab', ms, isExplained ? suites : [...suites, { name: 'raft-lab', cases: [rest] }]);
}

function failureText(name: string, { findings, screen }: EndedStage): string {
  const own = findings?.find(({ cases }) => cases?.includes(name))?.screen ?? screen;
  return own === undefined ? '' : renderFailure(own, { lines: failureLines });
}

function junitCase(check: CheckResult, stage: EndedStage): JunitCase {
  const { name } = check;
  switch (check.outcome) {
    case 'passed':
      return { name, outcome: 'passed' };
    case 'failed':
      return check.isExpected === true
        ? { name, outcome: 'skipped', message: `Expected failure: ${check.seen}` }
        : {
            name,
            outcome: 'failure',
            type: check.concern,
            message: check.seen,
            text: failureText(name, stage),
          };
    case 'skipped':
      return {
        name,
        outcome: check.isRequired === true ? 'error' : 'skipped',
        type: 'skipped',
        message: describeSkip(check),
      };
    case 'inconclusive':
      return {
        name,
        outcome: 'error',
        type: check.cause === 'lab' ? 'lab' : 'undecided',
        message: check.reason,
      };
  }
}

function toMarkdown(node: string, { stages, findings, exitCode, screen }: Verdict): string {
  const rows = stages.map(
    (stage) => `| ${markdownText(stage.name)} | ${outcomeOf(stage)} | ${markdownText(stage.summary)} |`,
  );
  const details =
    screen === undefined
      ? notTestedLines(stages).slice(1).join('\n')
      : renderFailure(screen, { lines: failureLines });
  return markdownDocument([
    `## ${verdictWords[exitCode]}: ${markdownText(node)}`,
    rows.length === 0 ? '' : ['| stage | outcome | details |', '| --- | --- | --- |', ...rows].join('\n'),
    details === '' ? '' : codeBlock(details),
    ...findings
      .slice(1)
      .flatMap((finding, at) => [
        `### Finding ${at + 2}`,
        codeBlock(renderFailure(screenOf(finding), { lines: failureLines })),
      ]),
  ]);
}

/** Formats the output of `--json`. */
export function verdictToJson(node: string, { exitCode, stages, findings, screen }: Verdict): string {
  const listed = stages.map((stage) => ({
    name: stage.name,
    outcome: outcomeOf(stage),
    summary: stage.summary,
    failed: failedName(stage),
    expectedFailures: countExpected(stage),
    items: Object.fromEntries(stage.checks.map(({ name, outcome }) => [name, outcome])),
    notTested: skippedChecks(stage).map(({ name: what, reason, remedy }) => ({ what, reason, remedy })),
  }));
  const bugs = findings.map((finding) => ({
    ...findingToJson(finding),
    related: finding.related?.map(findingToJson),
  }));
  return JSON.stringify(
    { exitCode, node, stages: listed, findings: bugs, failure: screenToJson(screen) },
    undefined,
    2,
  );
}

function findingToJson(finding: Finding): object {
  const { stage, name, cases, symptom, severity, consequence, location, screen } = finding;
  const { replay, report } = screen;
  return {
    stage,
    name,
    cases,
    symptom,
    severity,
    consequence,
    headline: screen.headline,
    location,
    replay,
    report,
  };
}

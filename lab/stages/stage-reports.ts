/** Writes the reports of stages: `junit.xml` with every check, and `summary.md` for a CI job. */
import { join } from 'node:path';
import { comparisonMarkdown } from '../results/report/comparison.ts';
import { heldGroups, heldMarkdown } from '../results/report/held.ts';
import { codeBlock, markdownDocument, markdownText } from '../results/report/markdown.ts';
import { renderFailure } from '../results/report/render-failure.ts';
import { scenarioLines } from '../results/report/scenario-table.ts';
import { skipLines } from '../results/report/skips.ts';
import { removeLabFiles } from '../support/lab-files.ts';
import { replaceFile } from '../support/replace-file.ts';
import { exitCodeFile } from '../support/results-folder.ts';
import { screenOfFinding } from './findings.ts';
import { outcomeOf, passedRun, reportedNotes, skippedChecks } from './result.ts';
import type { VerifyOutcome } from './run-stages.ts';
import { failureLines, toJunit, type JunitFormat } from './stage-junit.ts';
import { notTestedLines, shownBy, untestedSentence, verdictHeadline, verdictWord } from './stage-lines.ts';

export const [junitFile, summaryFile] = ['junit.xml', 'summary.md'];
export const verifyFile = 'verify.html';
/** The same page as `verifyFile`. It exists only after a call with findings. */
export const findingsFile = 'findings.html';
export const failureFile = 'failure.html';

/** Keeps the reports of an earlier call from being mistaken for those of a call that ends with an error. */
export async function removeStageReports(folder: string): Promise<void> {
  for (const file of [junitFile, summaryFile, verifyFile, findingsFile, failureFile, exitCodeFile])
    await removeLabFiles(join(folder, file));
}

/** Writes the step-by-step view of a failure that has no other report, and returns its path. */
export async function writeFailurePage(folder: string, page: string): Promise<string> {
  const path = join(folder, failureFile);
  await replaceFile(path, page);
  return path;
}

/**
 * Writes `junit.xml` and `summary.md`.
 * @param node the description of the node under test
 */
export async function writeCiReports(
  folder: string,
  node: string,
  verdict: VerifyOutcome,
  format?: JunitFormat,
): Promise<void> {
  const properties = { ...(format?.properties ?? { node }), headline: verdictHeadline(verdict) };
  await replaceFile(join(folder, junitFile), toJunit(verdict, { ...format, properties }));
  await replaceFile(join(folder, summaryFile), toMarkdown(node, verdict));
}

/** Writes the same into the results folder itself, with the exit code, from which a later call tells a pass. */
export async function writeCallReports(
  ...[out, node, verdict, format]: Parameters<typeof writeCiReports>
): Promise<void> {
  // The exit code comes first, so that a killed call leaves no pass beside the code of an earlier failure.
  await replaceFile(join(out, exitCodeFile), `${JSON.stringify({ exitCode: verdict.exitCode })}\n`);
  await writeCiReports(out, node, verdict, format);
}

export function toMarkdown(node: string, verdict: VerifyOutcome): string {
  const { stages, findings, exitCode, screen } = verdict;
  const rows = stages.map(
    (stage) =>
      `| ${markdownText(stage.name)} | ${outcomeOf(stage)} | ${markdownText(`${shownBy(stage)} ${stage.summary}`.trim())} |`,
  );
  const passedRuns = stages.filter((stage) => passedRun(stage) !== undefined);
  const skips = skipLines(passedRuns.flatMap(skippedChecks)).map((line) => `- ${markdownText(line)}`);
  const notTested = notTestedLines(stages.filter((stage) => !passedRuns.includes(stage)))
    .slice(2)
    .join('\n');
  return markdownDocument([
    `## ${verdictWord(exitCode)}: ${markdownText(node)}`,
    markdownText(verdictHeadline(verdict)),
    exitCode === 0 ? markdownText(untestedSentence(verdict)) : '',
    rows.length === 0 ? '' : ['| stage | outcome | details |', '| --- | --- | --- |', ...rows].join('\n'),
    screen === undefined ? '' : codeBlock(renderFailure(screen, { lines: failureLines })),
    ...findings
      .slice(1)
      .flatMap((finding, at) => [
        `### Finding ${at + 2}`,
        codeBlock(renderFailure(screenOfFinding(finding), { lines: failureLines })),
      ]),
    ...stages.flatMap(({ comparison }) => comparisonMarkdown(comparison)),
    ...stages.flatMap((stage) => heldMarkdown(heldGroups(passedRun(stage)?.judgement.properties ?? []))),
    ...stages.flatMap((stage) => {
      const table = scenarioLines(passedRun(stage)?.results.scenarios ?? []);
      return [
        table.length === 0 ? '' : codeBlock(table.join('\n')),
        ...reportedNotes(stage).map(markdownText),
      ];
    }),
    skips.length === 0 && notTested === '' ? '' : '### Not tested',
    notTested === '' ? '' : codeBlock(notTested),
    skips.join('\n'),
  ]);
}

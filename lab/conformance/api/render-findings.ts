/** Formats findings as terminal text and as JSON. */
import { describeSkip } from '../../support/check-outcome.ts';
import { failureLines, failureOf } from './failure.ts';
import { exitCodeOf, type CheckFinding, type SkippedCheck } from './finding.ts';

const mark = { pass: 'ok  ', fail: 'FAIL', 'not-tried': 'skip' } as const;

/** Formats a finding as one line. A failure is followed by the expected and actual behaviour, and a hint. */
export function renderFinding(finding: CheckFinding): string {
  const { outcome, check } = finding;
  const line = `${mark[outcome]} ${check}`;
  switch (finding.outcome) {
    case 'pass':
      return line;
    case 'not-tried':
      return `${line}  (${describeSkip(finding)})`;
    case 'fail':
      return [line, ...failureLines(failureOf(finding), finding.says)].join('\n     ');
  }
}

/**
 * Groups consecutive findings that were skipped for the same reason. Every other finding is yielded
 * immediately, as a group of one.
 */
export async function* groupFindings(
  findings: AsyncIterable<CheckFinding>,
): AsyncGenerator<readonly [CheckFinding, ...CheckFinding[]]> {
  let skipped: [SkippedCheck, ...SkippedCheck[]] | undefined;
  for await (const finding of findings) {
    if (finding.outcome === 'not-tried' && finding.reason === skipped?.[0].reason) {
      skipped.push(finding);
      continue;
    }
    if (skipped !== undefined) yield skipped;
    skipped = finding.outcome === 'not-tried' ? [finding] : undefined;
    if (skipped === undefined) yield [finding];
  }
  if (skipped !== undefined) yield skipped;
}

const namesMax = 5;

/** Formats a group from `groupFindings` as a single finding. */
export function renderTogether(findings: readonly [CheckFinding, ...CheckFinding[]]): string {
  const names = findings.map(({ check }) => check);
  const more = names.length - namesMax;
  const check = more > 0 ? `${names.slice(0, namesMax).join(', ')} and ${more} more` : names.join(', ');
  return renderFinding({ ...findings[0], check });
}

/**
 * Formats the summary: the counts, and what to do next.
 * @param test the command that tests the same node under faults
 */
export function renderSummary(findings: readonly CheckFinding[], test = 'raft-lab test'): string {
  const count = (outcome: CheckFinding['outcome']): number =>
    findings.filter((finding) => finding.outcome === outcome).length;
  const counts = `${count('pass')} passed, ${count('fail')} failed, ${count('not-tried')} skipped`;
  const [first] = findings.filter(({ outcome }) => outcome === 'fail');
  switch (exitCodeOf(findings)) {
    case 0:
      return `${counts}. The node satisfies the contract in every check that ran. Next, test it under faults: ${test}`;
    case 1:
      return `${counts}. Start with the first failure, ${first?.check}: it often causes the later ones.`;
    case 3:
      return `${counts}. Inconclusive: a problem with the node kept some checks from running. The reasons are listed above.`;
    case 4:
      return `${counts}. An error occurred in the lab itself. This is not a problem with the node.`;
  }
}

/** Formats all findings as the JSON object `{exitCode, findings}`. */
export function findingsToJson(findings: readonly CheckFinding[]): string {
  return `${JSON.stringify({ exitCode: exitCodeOf(findings), findings }, undefined, 2)}\n`;
}

/** Findings as text for a terminal, and as JSON for programs. Pure. */
import { describeSkip } from '../../support/check-outcome.ts';
import { failureLines, failureOf } from './failure.ts';
import { exitCodeOf, type CheckFinding, type UntriedCheck } from './finding.ts';

const mark = { pass: 'ok  ', fail: 'FAIL', 'not-tried': 'skip' } as const;

/** One finding: a line, and for a failure the expected answer, the actual one, and advice. */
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
 * Yields findings as they come, each alone. Findings in a row that were not tried for the same reason come
 * together.
 */
export async function* groupFindings(
  findings: AsyncIterable<CheckFinding>,
): AsyncGenerator<readonly [CheckFinding, ...CheckFinding[]]> {
  let untried: [UntriedCheck, ...UntriedCheck[]] | undefined;
  for await (const finding of findings) {
    if (finding.outcome === 'not-tried' && finding.reason === untried?.[0].reason) {
      untried.push(finding);
      continue;
    }
    if (untried !== undefined) yield untried;
    untried = finding.outcome === 'not-tried' ? [finding] : undefined;
    if (untried === undefined) yield [finding];
  }
  if (untried !== undefined) yield untried;
}

const namesMax = 5;

/** A group of findings as one. */
export function renderTogether(findings: readonly [CheckFinding, ...CheckFinding[]]): string {
  const names = findings.map(({ check }) => check);
  const more = names.length - namesMax;
  const check = more > 0 ? `${names.slice(0, namesMax).join(', ')} and ${more} more` : names.join(', ');
  return renderFinding({ ...findings[0], check });
}

/**
 * The last lines: the counts, and the next step.
 * @param test the command that tests the same node under faults
 */
export function renderSummary(findings: readonly CheckFinding[], test = 'raft-lab test'): string {
  const count = (outcome: CheckFinding['outcome']): number =>
    findings.filter((finding) => finding.outcome === outcome).length;
  const counts = `${count('pass')} ok, ${count('fail')} failed, ${count('not-tried')} skipped`;
  const [first] = findings.filter(({ outcome }) => outcome === 'fail');
  switch (exitCodeOf(findings)) {
    case 0:
      return `${counts}. The node keeps the contract as far as it was tried; now disturb it: ${test}`;
    case 1:
      return `${counts}. Begin with the first failure, ${first?.check}: later ones often follow from it.`;
    case 3:
      return `${counts}. Undecided: the node kept checks from running; the reasons are above.`;
    case 4:
      return `${counts}. The lab itself failed; this says nothing about the node.`;
  }
}

/** All findings as JSON: `{exitCode, findings}`, with the findings' own fields. */
export function findingsToJson(findings: readonly CheckFinding[]): string {
  return `${JSON.stringify({ exitCode: exitCodeOf(findings), findings }, undefined, 2)}\n`;
}

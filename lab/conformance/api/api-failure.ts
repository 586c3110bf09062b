/** Describes failed checks of the API for the terminal. */
import { linesWithoutException } from '../../results/report/crash-lines.ts';
import {
  countBySection,
  numberedSteps,
  untestedRow,
  type FailureScreen,
} from '../../results/report/failure-screen.ts';
import { withNodeOutput, type NodeOutput } from '../../results/report/node-output.ts';
import { failureOf } from './failure.ts';
import { isUntried, type CheckFinding, type FailedCheck } from './finding.ts';
import { redact } from '../../support/secrets.ts';
import { describeRule } from '../../check/rules/rules.ts';

const headlineOf = ({ name, summary, seen }: FailedCheck): string => redact(`${name}: ${summary ?? seen}`);

/**
 * Explains the first failed check, which often causes the later ones. Returns undefined if none failed.
 * @param command the command that runs the checks again
 * @param output the logs of the nodes, from `examinedOutput`
 */
export function apiFailure(
  findings: readonly CheckFinding[],
  command: string,
  output: NodeOutput = { logs: new Map() },
): FailureScreen | undefined {
  const [first, ...others] = findings.filter((finding) => finding.outcome === 'failed');
  if (first === undefined) return undefined;
  const { link, expected, calls, hint } = failureOf(first);
  const skipped = findings.filter(isUntried).map(({ name, cause, reason }) => ({
    name,
    reason: cause === 'earlier-failure' ? 'an earlier check failed' : reason,
  }));
  const screen: FailureScreen = {
    headline: headlineOf(first),
    // A mismatch lists only the exchanges that show it.
    steps: numberedSteps([
      ...calls.map(({ request, outcome }) => (outcome === '' ? request : `${request} → ${outcome}`)),
      ...(first.peerMessages ?? []).map((line) => redact(line)),
    ]).map((step) => ({
      ...step,
      isKey: true,
    })),
    output: linesWithoutException(first.output ?? ''),
    facts: Object.entries({
      expected,
      ...(first.provenRule === undefined ? {} : { rule: describeRule(first.provenRule) }),
      hint,
    }),
    others: others.map(headlineOf),
    counts: [['passed', countPassed(findings), 'detail'], untestedRow('skipped', skipped)],
    replay: command,
    links: [[first.hasAdapter === true ? 'read' : 'contract', link]],
  };
  // The location of an exit already quotes the exception.
  if (first.location !== undefined) return { ...screen, location: first.location, outputPath: output.path };
  return withNodeOutput(screen, { ...output, atExit: { output: first.output ?? '' } });
}

/** Counts the passed checks by their section of the contract. */
export function countPassed(findings: readonly CheckFinding[]): string {
  const ran = findings.filter((finding) => !isUntried(finding));
  const sections = Map.groupBy(ran, ({ link }) => link.replace(/.*#/, ''));
  return countBySection(
    [...sections].map(([name, own]) => ({
      name,
      passed: own.filter(({ outcome }) => outcome === 'passed').length,
      total: own.length,
    })),
  );
}

/**
 * Entry points that run the same test cases on a mutant list the same findings, severities and exit code. Only the
 * node is replaced: it runs in virtual time, once for each test case.
 */
import { globSync } from 'node:fs';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { severityLabels, type Severity } from '../check/rules/impacts.ts';
import { casesWithoutCrashPoints } from '../conformance/cases/all-cases.ts';
import { failedCases } from '../conformance/runner/suite-result.ts';
import * as realTime from '../conformance/runner/test-node.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import { runCasesInVirtualTime } from '../sim/conformance.ts';
import { mutants } from '../support/mutants.ts';
import * as terminal from './log-line.ts';

let results: readonly TestResult[] = [];
let printed = '';
jest.unstable_mockModule('../conformance/runner/test-node.ts', () => ({
  ...realTime,
  testNode: (...[, options]: Parameters<typeof realTime.testNode>) =>
    results.filter(({ testCase }) => options?.cases?.some(({ name }) => name === testCase.name)),
}));
jest.unstable_mockModule('./log-line.ts', () => ({
  ...terminal,
  logLine: () => undefined,
  printerFor: () => () => undefined,
  printLine: (line: string) => (printed = line),
}));
// The testkit prints the skipped test cases.
beforeEach(() => void jest.spyOn(process.stderr, 'write').mockReturnValue(true));
afterEach(() => void jest.restoreAllMocks());
const { buildProgram } = await import('./program.ts');
const { runConformanceTests } = await import('../testkit/run-conformance-tests.ts');
const { toCheckResult } = await import('../grade/work/rules-job.ts');
const { verify } = await import('../testkit/verify.ts');

interface Listed {
  readonly exitCode: number;
  /** `rules.json` calls the name `evidence`. */
  readonly findings: readonly {
    readonly name?: string;
    readonly evidence?: string;
    readonly severity: Severity;
  }[];
}

function listedIn(json: string): Listed {
  const { exitCode, findings } = JSON.parse(json) as Listed;
  return {
    exitCode,
    findings: findings.map(({ name, evidence = '', severity }) => ({ name: name ?? evidence, severity })),
  };
}

async function command(...args: string[]): Promise<Listed> {
  let exitCode;
  const program = await buildProgram(args, (code) => (exitCode = code));
  await program.parseAsync([...args, '--json'], { from: 'user' });
  expect(listedIn(printed).exitCode).toBe(exitCode);
  return listedIn(printed);
}

/** The exit codes of a mutant with several findings, one that crashes, and one that stalls. */
const exitCodes: Readonly<Partial<Record<string, number>>> = {
  'votes-twice': 1,
  'leaves-gaps': 1,
  'half-does-not-campaign': 2,
};

test.each(mutants.filter(({ name }) => name in exitCodes))('$name', async (mutant) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-entry-points-'));
  const out = (name: string): string => join(folder.path, name);
  results = await runCasesInVirtualTime({ seed: 1, mutant });
  // The simulator skips the crash points.
  const names = casesWithoutCrashPoints.map(({ name }) => name);
  const only = names.join();
  const items = [{ name: 'all', points: 1, says: 'All.', rules: names }];
  await writeFile(
    out('rubric.yaml'),
    JSON.stringify({ version: 1, title: 'All', parts: [{ name: 'raft', says: 'Raft.', items }] }),
  );
  const node = ['--mutant', mutant.name, '--cluster', 'process'];

  const listed = await command('verify', '--only', only, ...node, '--out', out('verify'));
  const covered = (JSON.parse(printed) as { findings: { cases: string[] }[] }).findings.flatMap(
    (finding) => finding.cases,
  );
  expect(covered.toSorted()).toEqual(
    failedCases(results)
      .map(({ testCase }) => testCase.name)
      .toSorted(),
  );
  expect(listed.exitCode).toBe(exitCodes[mutant.name]);

  const graded = results.map((result) => toCheckResult(result, {})).filter(({ diagnosis }) => diagnosis);
  expect(graded.map(({ check }) => check).toSorted()).toEqual(covered.toSorted());
  for (const { name, severity } of listed.findings)
    expect(graded.find(({ check }) => check === name)?.diagnosis).toMatchObject({ severity });

  const lines = [
    ['rules'],
    ['verify', '--stage', 'conformance'],
    ['verify', '--rubric', out('rubric.yaml')],
    ['drill', '--rubric', out('rubric.yaml')],
  ];
  for (const [at, line] of lines.entries())
    expect([line.slice(0, 2), await command(...line, ...node, '--out', out(String(at)))]).toEqual([
      line.slice(0, 2),
      listed,
    ]);

  const settings = { mutant: mutant.name, cluster: 'process' } as const;
  const { outcome } = await runConformanceTests({ ...settings, out: out('cases') });
  expect(outcome).toBe(['passed', 'failed', 'failed', 'inconclusive'][listed.exitCode]);
  expect(listedIn(await readFile(globSync(out('cases/*/rules.json')).join(), 'utf8'))).toEqual(listed);

  const verified = await verify({ ...settings, stage: 'conformance', out: out('testkit') });
  expect(verified.exitCode).toBe(listed.exitCode);
  const page = listed.findings.length === 0 ? '' : await readFile(out('testkit/findings.html'), 'utf8');
  expect(page.match(/(?<=Finding \d+ · )[^<]*/g) ?? []).toEqual(
    listed.findings.map(({ name, severity }) => `${severityLabels[severity]} · conformance, ${name}`),
  );
});

/**
 * Checks the conformance tests for false positives (`make correct-nodes`). The tests run repeatedly against
 * correct nodes, so no test case may fail. Every second round runs under CPU load. The nodes include random
 * combinations of variants, each for one round. Each round's result is saved, so that `--resume` can continue after an interruption.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { nodeSpec } from '../../lab/cluster/node-spec.ts';
import { selectCases } from '../../lab/conformance/cases/all-cases.ts';
import type { TestCase } from '../../lab/conformance/harness/test-case.ts';
import { caseScreen } from '../../lab/conformance/report/case-screen.ts';
import { renderFailure } from '../../lab/results/report/render-failure.ts';
import { NodeNotTestable } from '../../lab/conformance/fixture/node-not-testable.ts';
import { failedCases } from '../../lab/conformance/fixture/suite-result.ts';
import { buildNode } from '../../lab/prepare/build-node.ts';
import { labelOf } from '../../lab/stages/checks/reported-check.ts';
import { casesOf } from '../variants/variant-campaign.ts';
import { requireFakePeers, runCases } from '../../lab/conformance/stages/run-cases.ts';
import { testbedOf } from '../../lab/stages/testbed/testbed-of.ts';
import { usage } from '../../lab/support/lab-error.ts';
import { replaceFile } from '../../lab/support/replace-file.ts';
import { randomVariants } from '../../lab/support/variants.ts';
import { interruptSignal } from '../../lab/cli/interrupt.ts';
import { logLine } from '../../lab/cli/log-line.ts';
import { home } from '../support/session.ts';

interface Round {
  readonly node: string;
  readonly round: number;
  readonly seconds: number;
  /** The number of test cases that passed. */
  readonly passed: number;
  /** The report of the failed test cases; empty if none failed. */
  readonly falsePositive: string;
  /** The inconclusive test cases, each with its unmet precondition. */
  readonly inconclusive: readonly string[];
}

/** A correct implementation. Without `cmd` or `course`, it is the reference node. */
interface CorrectNode {
  readonly name: string;
  readonly cmd?: string;
  readonly course?: string;
  readonly variant?: string;
  readonly cases: readonly TestCase[];
}

const file = join(home, 'store/correct-nodes.json');
const busyLoops = 2;
/** A script that loads one CPU. It exits after ten minutes, in case this process dies without killing it. */
const busyLoop = 'const end = Date.now() + 600_000; while (Date.now() < end);';

const otherDesign = (variant: string): Omit<CorrectNode, 'cases'> => ({
  name: `other-design ${variant}`.trimEnd(),
  cmd: `python3 ${join(home, 'lab/conformance/testdata/other-design.py')} ${variant}`,
});

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '10' },
    combinations: { type: 'string', default: '20' },
    'first-seed': { type: 'string', default: '1' },
    sample: { type: 'string' },
    only: { type: 'string' },
    nodes: { type: 'string' },
    resume: { type: 'boolean', default: false },
  },
});
const rounds = Number(values.rounds);
const selected = selectCases(values.only);
const combinations = Array.from({ length: Number(values.combinations) }, (_, at) => {
  const seed = Number(values['first-seed']) + at;
  const variant = randomVariants(seed).join(',');
  const caseNames = casesOf(seed, { sample: Number(values.sample ?? Infinity) });
  const cases =
    values.only === undefined ? selected.filter(({ name }) => caseNames.includes(name)) : selected;
  return { name: `variants ${variant}`, variant, cases, rounds: 1 };
});
const nodes = [
  { name: 'reference', rounds: 3 * rounds },
  ...['', 'takes-one-entry', 'votes-in-the-old-term', 'commits-to-its-end'].map(otherDesign),
  { name: 'course', course: join(home, 'examples/mit') },
  { name: 'python', cmd: `python3 ${join(home, 'examples/python/node.py')}` },
  ...combinations,
]
  .map((node) => ({ rounds, cases: selected, ...node }))
  .filter(({ name }) => values.nodes?.split(',').includes(name.split(' ')[0] ?? '') ?? true);
if (nodes.length === 0)
  throw usage(
    `No node is named "${values.nodes}". Choose from reference, other-design, course, python and variants.`,
  );

using interrupt = interruptSignal();
const isInterrupted = (): boolean => interrupt.signal.aborted;
const allRounds: Round[] =
  values.resume && existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Round[]) : [];
// Each round tests every node once, so that there are results for all nodes even after an interruption.
for (let round = 1; round <= Math.max(1, 3 * rounds); round += 1)
  for (const node of nodes) {
    const isDone = allRounds.some((done) => done.node === node.name && done.round === round);
    if (round > node.rounds || isDone || isInterrupted()) continue;
    const latest = await runRound(node, round);
    // An interrupted round is incomplete, so it is not saved.
    if (isInterrupted()) break;
    allRounds.push(latest);
    await replaceFile(file, `${JSON.stringify(allRounds, null, 2)}\n`);
    const { falsePositive, inconclusive, seconds, passed } = latest;
    logLine(
      [`${node.name}, round ${round}: ${passed} passed in ${seconds} s`, ...inconclusive, falsePositive]
        .join('\n')
        .trimEnd(),
    );
  }
const failed = allRounds.filter(({ falsePositive }) => falsePositive !== '');
logLine(`${allRounds.length} rounds, ${failed.length} with a false positive. The results are in ${file}`);
process.exitCode = failed.length > 0 ? 1 : 0;

async function runRound({ name, cases, ...choice }: CorrectNode, round: number): Promise<Round> {
  const node = await buildNode(nodeSpec({ cluster: 'process', ...choice }), { logLine });
  const loops = Array.from({ length: round % 2 === 0 ? busyLoops : 0 }, () =>
    spawn(process.execPath, ['-e', busyLoop]),
  );
  const run = await runCases(
    await testbedOf(node),
    { out: dirname(file), signal: interrupt.signal },
    cases,
  ).finally(() => {
    for (const loop of loops) loop.kill('SIGKILL');
  });
  if (run.obstacle instanceof NodeNotTestable) throw run.obstacle;
  requireFakePeers(run);
  const { results, ms } = run;
  return {
    node: name,
    round,
    seconds: Math.round(ms / 1_000),
    passed: results.filter((result) => labelOf(result) === 'passed').length,
    falsePositive: failedCases(results)
      .map((result) => renderFailure(caseScreen(result)))
      .join('\n'),
    inconclusive: results.flatMap((result) =>
      result.outcome === 'inconclusive'
        ? `? ${result.testCase.name}: ${result.precondition}; ${result.seen}`
        : [],
    ),
  };
}

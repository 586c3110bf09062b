/**
 * Asks right nodes the rules of Raft, round after round, half of the rounds beside two busy loops: no rule may seem
 * broken. Keeps each round, and `--resume` goes on after the last one. `make right-nodes` calls it.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chooseNode } from '../../course/choose-node.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { failedCases } from '../../conformance/runner/suite-result.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import { testNode } from '../../conformance/runner/test-node.ts';
import { renderSuiteResult } from '../../conformance/report/render-results.ts';
import { interruptSignal } from '../interrupt.ts';
import { readResults } from '../read-results.ts';
import { say } from '../say.ts';

interface Round {
  readonly node: string;
  readonly round: number;
  readonly seconds: number;
  /** The broken rules, with what shows them; empty if none seemed broken. */
  readonly accusation: string;
  /** Questions that could not be set up, each with the step that failed. */
  readonly notSetUp: readonly string[];
}

/** Without a command or a folder of the course, the reference node. */
interface RightNode {
  readonly name: string;
  readonly cmd?: string;
  readonly course?: string;
}

const root = join(import.meta.dirname, '../../..');
const file = join(root, 'store/right-nodes.json');
const busyLoops = 2;
/** Ends by itself, also if nobody is left to end it. */
const busyLoop = 'const end = Date.now() + 600_000; while (Date.now() < end);';

const otherDesign = (habit: string): RightNode => ({
  name: `other-design ${habit}`.trimEnd(),
  cmd: `python3 ${join(root, 'lab/conformance/testdata/other-design.py')} ${habit}`,
});

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '10' }, resume: { type: 'boolean', default: false } },
});
const rounds = Number(values.rounds);
const nodes = [
  { name: 'reference', rounds: 3 * rounds },
  ...['', 'takes-one-entry', 'votes-in-the-old-term', 'commits-to-its-end'].map(otherDesign),
  { name: 'course', course: join(root, 'examples/mit') },
  { name: 'python', cmd: `python3 ${join(root, 'examples/python/node.py')}` },
].map((node) => ({ rounds, ...node }));

using interrupt = interruptSignal();
const isOver = (): boolean => interrupt.signal.aborted;
const allRounds: Round[] = values.resume ? await readResults(file, []) : [];
// All nodes come in turn, so that a part of the rounds says something of each.
for (let round = 1; round <= 3 * rounds; round += 1)
  for (const node of nodes) {
    const isMade = allRounds.some((one) => one.node === node.name && one.round === round);
    if (round > node.rounds || isMade || isOver()) continue;
    const latest = await ask(node, round);
    // A round that was broken off says nothing.
    if (isOver()) break;
    allRounds.push(latest);
    await replaceFile(file, `${JSON.stringify(allRounds, null, 2)}\n`);
    const { accusation, notSetUp, seconds } = latest;
    say([`${node.name}, round ${round}: ${seconds} s`, ...notSetUp, accusation].join('\n').trimEnd());
  }
const accused = allRounds.filter(({ accusation }) => accusation !== '');
say(`${allRounds.length} rounds, ${accused.length} with an accusation; all are in ${file}`);
process.exitCode = accused.length > 0 ? 1 : 0;

async function ask({ name, ...choice }: RightNode, round: number): Promise<Round> {
  const node = await chooseNode({ cluster: 'process', ...choice }, say);
  const loops = Array.from({ length: round % 2 === 0 ? busyLoops : 0 }, () =>
    spawn(process.execPath, ['-e', busyLoop]),
  );
  const began = performance.now();
  const answers: TestResult[] = [];
  try {
    for await (const answer of testNode({ ...node, env: {} }, { signal: interrupt.signal }))
      answers.push(answer);
  } finally {
    for (const loop of loops) loop.kill('SIGKILL');
  }
  return {
    ...{ node: name, round, seconds: Math.round((performance.now() - began) / 1_000) },
    accusation: failedCases(answers).length > 0 ? renderSuiteResult(answers, name) : '',
    notSetUp: answers.flatMap((answer) =>
      answer.outcome === 'inconclusive'
        ? `? ${answer.testCase.name}: ${answer.precondition}; ${answer.seen}`
        : [],
    ),
  };
}

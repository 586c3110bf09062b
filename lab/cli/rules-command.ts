import { join } from 'node:path';
import type { Command } from 'commander';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { labCommand } from '../support/lab-command.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { openOutput } from '../support/make-folder.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { randomSeed } from '../formats/plan/draw-plan.ts';
import { replaceFile } from '../support/replace-file.ts';
import { failedCases, exitCodeOf } from '../conformance/runner/suite-result.ts';
import { resultsPage } from '../conformance/report/html.ts';
import { resultWithoutRun, type TestResult } from '../conformance/runner/test-result.ts';
import { NodeNotTestable } from '../conformance/runner/learn-from.ts';
import { nodesAtATime, testNode, clusterKindForSuite } from '../conformance/runner/test-node.ts';
import { LoneNodes, type LoneNode } from '../conformance/runner/lone-nodes.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import {
  suiteToJson,
  suiteToJunit,
  renderSuiteResult,
  renderCaseLine,
  renderFuzzResult,
  renderNotTestable,
  renderCaseList,
  caseToJson,
} from '../conformance/report/render-results.ts';
import { shellWord } from '../support/shell-word.ts';
import { fuzz, summaryOf, type FuzzResult, type FuzzOptions } from '../conformance/fuzz/fuzz.ts';
import { writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { requireWire } from '../cluster/adapters/systems.ts';
import { addFlagAlias } from './flag-alias.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterOption, durationOption, numberOption, seedMax } from './option-values.ts';
import { addNodeOptions, addSpeaksOption, sameNode, type NodeOptions } from './run-options.ts';
import { say } from './say.ts';

interface RulesOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly only?: string;
  readonly list: boolean;
  readonly fuzz?: number;
  readonly seed?: number;
  readonly out: string;
  readonly json: boolean;
}

const resultFiles = ['rules.html', 'rules.json', 'junit.xml'] as const;

export function defineRules(command: Command, finish: (exitCode: number) => void): void {
  addSpeaksOption(addNodeOptions(command, 'ask'))
    .option('--only <which>', 'a section of the paper (5.4), a rule or a question by its name')
    .option('--list', 'print the questions, and who made these mistakes; ask nothing', false)
    .addOption(
      durationOption('--fuzz <time>', 'after the test cases, fuzz the node for this long: 30s, 5m, 1h'),
    )
    .addOption(
      numberOption(
        '--seed <number>',
        'with --fuzz: begin at once, with the steps of this number (default: drawn)',
        [0, seedMax],
      ),
    )
    .addOption(clusterOption())
    .option('--out <directory>', 'where rules.html, rules.json and junit.xml are kept', 'store/rules')
    .option('--json', 'print the answers as JSON on standard output', false)
    .action(async (options: RulesOptions) => finish(await rules(options)));
  addFlagAlias(command, '--fuzz', '--for');
}

async function rules(options: RulesOptions): Promise<number> {
  const tell = options.json ? say : (line: string) => void process.stdout.write(`${line}\n`);
  if (options.list) {
    const listed = selectCases(options.only);
    const json = (): string => JSON.stringify(listed.map(caseToJson), undefined, 2);
    process.stdout.write(`${options.json ? json() : renderCaseList(listed)}\n`);
    return 0;
  }
  if (options.seed !== undefined && options.fuzz === undefined)
    throw usage(
      '--seed draws the steps that follow the questions; say also how long they may last, as in --fuzz 30s.',
    );
  if (options.adapter !== undefined) await requireWire(options.adapter);
  // Steps of a known number are played at once.
  const questions = options.seed === undefined || options.only !== undefined ? selectCases(options.only) : [];
  await openOutput(options.out);
  for (const name of [...resultFiles, ...(options.fuzz === undefined ? [] : ['small-test.json'])])
    await openOutputFile(join(options.out, name), '--out');
  using interrupt = interruptSignal();
  const choice = { ...options, cluster: clusterKindForSuite(options.image, options.cluster) };
  const chosen = await chooseNode(choice, say, interrupt.signal);
  requireReadable(chosen);
  const cluster = options.cluster === 'auto' ? [] : ['--cluster', options.cluster];
  const again = [labCommand, 'rules', ...sameNode(options, options.env), ...cluster].join(' ');
  const began = performance.now();
  const node = { ...chosen, env: options.env };
  const answers: TestResult[] = [];
  let isAskable = true;
  try {
    if (questions.length > 0)
      for await (const answer of testNode(node, { cases: questions, signal: interrupt.signal })) {
        answers.push(answer);
        tell(renderCaseLine(answer));
      }
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    tell(renderNotTestable(error));
    // The result files of an earlier run must not stand for this one.
    answers.push(...notRun(questions, answers, error));
    isAskable = false;
  }
  if (interrupt.signal.aborted) throw new LabError('interrupted', 'interrupted before all rules were asked');
  // A rule that is known to be broken would only be found again.
  const drawn =
    options.fuzz === undefined || !isAskable || failedCases(answers).length > 0
      ? undefined
      : await playFor(node, options.fuzz, {
          firstSeed: options.seed ?? randomSeed(),
          record: nodeRecord(choice, chosen, options.env),
          interrupted: interrupt.signal,
        });
  const plays = drawn?.summary;
  const { cmd, course, image, mutant } = options;
  const files = {
    'rules.html': resultsPage(answers, cmd ?? course ?? image ?? mutant ?? 'the reference node', plays),
    'rules.json': suiteToJson(answers, plays),
    'junit.xml': suiteToJunit(answers, performance.now() - began, plays),
  };
  for (const name of resultFiles) await replaceFile(join(options.out, name), files[name]);
  const reproducerFile = join(options.out, 'small-test.json');
  if (drawn?.reproducer !== undefined) await writeReproducer(reproducerFile, drawn.reproducer);
  if (options.json) process.stdout.write(files['rules.json']);
  else if (isAskable) {
    if (answers.length > 0) tell(`\n${renderSuiteResult(answers, again)}`);
    if (plays !== undefined)
      tell(`\n${renderFuzzResult(plays, `${labCommand} replay ${shellWord(reproducerFile)}`)}`);
    tell(`Page: ${join(options.out, 'rules.html')}`);
  }
  return exitCodeOf(answers, plays);
}

function notRun(
  questions: readonly TestCase[],
  answers: readonly TestResult[],
  { why: seen, wasOverloaded }: NodeNotTestable,
): TestResult[] {
  const result = { outcome: 'inconclusive', precondition: 'n1 runs', seen, wasOverloaded } as const;
  const left = questions.filter(({ name }) => !answers.some(({ testCase }) => testCase.name === name));
  return left.map((testCase) => resultWithoutRun(testCase, result));
}

/** Until the time is over, the node shows a mistake, or the user has seen enough. */
async function playFor(
  node: LoneNode,
  ms: number,
  options: Omit<FuzzOptions, 'atATime' | 'signal'>,
): Promise<FuzzResult> {
  say(`Drawn steps, from seed ${options.firstSeed} on, for ${ms / 1_000} s; Ctrl-C ends them.`);
  const signal = AbortSignal.any([options.interrupted, AbortSignal.timeout(ms)]);
  try {
    await using nodes = await LoneNodes.prepare(node);
    return await fuzz(nodes, { ...options, atATime: nodesAtATime(node), signal });
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    return { summary: summaryOf({ passed: [], inconclusive: [error.message] }), reproducer: undefined };
  }
}

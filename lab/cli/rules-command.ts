import { join } from 'node:path';
import { Option, type Command } from 'commander';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { labCommand } from '../support/lab-command.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { openOutput } from '../support/make-folder.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { drawnSeed } from '../formats/plan/draw-plan.ts';
import { replaceFile } from '../support/replace-file.ts';
import { brokenAnswers, exitCodeOf } from '../conformance/runner/suite-result.ts';
import { answersPage } from '../conformance/report/html.ts';
import type { RuleAnswer } from '../conformance/runner/run-case.ts';
import { NodeNotAskable } from '../conformance/runner/learn-from.ts';
import { nodesAtATime, askNode, clusterToAsk } from '../conformance/runner/test-node.ts';
import { LoneNodes, type LoneNode } from '../conformance/runner/lone-nodes.ts';
import type { Question } from '../conformance/harness/test-case.ts';
import { chosenQuestions } from '../conformance/cases/all-cases.ts';
import {
  answersToJson,
  answersToJunit,
  renderAnswers,
  renderAnswerLine,
  renderDrawn,
  renderNotAskable,
  renderQuestions,
  questionToJson,
} from '../conformance/report/render-results.ts';
import { shellWord } from '../support/shell-word.ts';
import { playDrawn, summaryOf, type DrawnResult, type DrawnOptions } from '../conformance/fuzz/fuzz.ts';
import { writeSmallTest } from '../conformance/reproducer/reproducer.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { requireWire } from '../cluster/adapters/systems.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterOption, duration, numberOption, seedMax } from './option-values.ts';
import { addNodeOptions, addSpeaksOption, sameNode, type NodeOptions } from './run-options.ts';
import { say } from './say.ts';

interface RulesOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly only?: string;
  readonly list: boolean;
  readonly for?: number;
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
      new Option('--for <time>', 'then put the node through drawn steps, for 30s, 5m, 1h').argParser(
        duration,
      ),
    )
    .addOption(
      numberOption(
        '--seed <number>',
        'with --for: begin at once, with the steps of this number (default: drawn)',
        [0, seedMax],
      ),
    )
    .addOption(clusterOption())
    .option('--out <directory>', 'where rules.html, rules.json and junit.xml are kept', 'store/rules')
    .option('--json', 'print the answers as JSON on standard output', false)
    .action(async (options: RulesOptions) => finish(await rules(options)));
}

async function rules(options: RulesOptions): Promise<number> {
  const tell = options.json ? say : (line: string) => void process.stdout.write(`${line}\n`);
  if (options.list) {
    const listed = chosenQuestions(options.only);
    const json = (): string => JSON.stringify(listed.map(questionToJson), undefined, 2);
    process.stdout.write(`${options.json ? json() : renderQuestions(listed)}\n`);
    return 0;
  }
  if (options.seed !== undefined && options.for === undefined)
    throw usage(
      '--seed draws the steps that follow the questions; say also how long they may last, as in --for 30s.',
    );
  if (options.speaks !== undefined) await requireWire(options.speaks);
  // Steps of a known number are played at once.
  const questions =
    options.seed === undefined || options.only !== undefined ? chosenQuestions(options.only) : [];
  await openOutput(options.out);
  for (const name of [...resultFiles, ...(options.for === undefined ? [] : ['small-test.json'])])
    await openOutputFile(join(options.out, name), '--out');
  using interrupt = interruptSignal();
  const choice = { ...options, cluster: clusterToAsk(options.image, options.cluster) };
  const chosen = await chooseNode(choice, say, interrupt.signal);
  requireReadable(chosen);
  const cluster = options.cluster === 'auto' ? [] : ['--cluster', options.cluster];
  const again = [labCommand, 'rules', ...sameNode(options, options.env), ...cluster].join(' ');
  const began = performance.now();
  const node = { ...chosen, env: options.env };
  const answers: RuleAnswer[] = [];
  let isAskable = true;
  try {
    if (questions.length > 0)
      for await (const answer of askNode(node, { questions, signal: interrupt.signal })) {
        answers.push(answer);
        tell(renderAnswerLine(answer));
      }
  } catch (error) {
    if (!(error instanceof NodeNotAskable)) throw error;
    tell(renderNotAskable(error));
    // The result files of an earlier run must not stand for this one.
    answers.push(...notRun(questions, answers, error));
    isAskable = false;
  }
  if (interrupt.signal.aborted) throw new LabError('interrupted', 'interrupted before all rules were asked');
  // A rule that is known to be broken would only be found again.
  const drawn =
    options.for === undefined || !isAskable || brokenAnswers(answers).length > 0
      ? undefined
      : await playFor(node, options.for, {
          firstSeed: options.seed ?? drawnSeed(),
          record: nodeRecord(choice, chosen, options.env),
          interrupted: interrupt.signal,
        });
  const plays = drawn?.plays;
  const { cmd, course, image, mutant } = options;
  const files = {
    'rules.html': answersPage(answers, cmd ?? course ?? image ?? mutant ?? 'the reference node', plays),
    'rules.json': answersToJson(answers, plays),
    'junit.xml': answersToJunit(answers, performance.now() - began, plays),
  };
  for (const name of resultFiles) await replaceFile(join(options.out, name), files[name]);
  const smallTestFile = join(options.out, 'small-test.json');
  if (drawn?.found !== undefined) await writeSmallTest(smallTestFile, drawn.found);
  if (options.json) process.stdout.write(files['rules.json']);
  else if (isAskable) {
    if (answers.length > 0) tell(`\n${renderAnswers(answers, again)}`);
    if (plays !== undefined)
      tell(`\n${renderDrawn(plays, `${labCommand} again ${shellWord(smallTestFile)}`)}`);
    tell(`Page: ${join(options.out, 'rules.html')}`);
  }
  return exitCodeOf(answers, plays);
}

function notRun(
  questions: readonly Question[],
  answers: readonly RuleAnswer[],
  { why: seen, wasBusy }: NodeNotAskable,
): RuleAnswer[] {
  const result = { ms: 0, conversation: [], outcome: 'not-set-up', step: 'n1 runs', seen, wasBusy } as const;
  const left = questions.filter(({ name }) => !answers.some(({ question }) => question.name === name));
  return left.map((question) => ({ question, ...result }));
}

/** Until the time is over, the node shows a mistake, or the user has seen enough. */
async function playFor(
  node: LoneNode,
  ms: number,
  options: Omit<DrawnOptions, 'atATime' | 'signal'>,
): Promise<DrawnResult> {
  say(`Drawn steps, from seed ${options.firstSeed} on, for ${ms / 1_000} s; Ctrl-C ends them.`);
  const signal = AbortSignal.any([options.interrupted, AbortSignal.timeout(ms)]);
  try {
    await using nodes = await LoneNodes.prepare(node);
    return await playDrawn(nodes, { ...options, atATime: nodesAtATime(node), signal });
  } catch (error) {
    if (!(error instanceof NodeNotAskable)) throw error;
    return { plays: summaryOf({ passed: [], undecided: [error.message] }), found: undefined };
  }
}

import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import * as z from 'zod';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { readHistory } from '../formats/history/read-history.ts';
import { againCommand, labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { parseJson } from '../support/parse-json.ts';
import { readText } from '../support/read-text.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { NodeNotTestable } from '../conformance/runner/learn-from.ts';
import { clusterKindForSuite } from '../conformance/runner/test-node.ts';
import { renderNotTestable } from '../conformance/report/render-results.ts';
import { renderSteps } from '../conformance/report/render-reproducer.ts';
import { reproducerOfCase, shrinkRun } from '../conformance/shrink/shrink-run.ts';
import { writeReproducer, type Reproducer } from '../conformance/reproducer/reproducer.ts';
import { nodeRecord, readNodeRecord } from '../results/run-store/node-record.ts';
import { judgeStored } from '../results/run-store/stored-run.ts';
import { chosenNode } from './chosen-node.ts';
import { addFlagAlias } from './flag-alias.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterOption, durationOption } from './option-values.ts';
import { addNodeOptions, addSpeaksOption, type NodeOptions } from './run-options.ts';
import { say } from './say.ts';

interface ShrinkOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly out: string;
  readonly timeLimit: number;
}

const undecidedExitCode = 3;
const answersFile = 'rules.json';
const answersMebibytesMax = 64;

export function defineShrink(command: Command, finish: (exitCode: number) => void): void {
  addSpeaksOption(
    addNodeOptions(
      command.argument('<run>', 'the directory of a failed run, such as store/latest, or of failed rules'),
      'shrink it with',
    ),
  )
    .addOption(clusterOption())
    .option('--out <file>', 'the small test', 'my-bug.json')
    .addOption(
      durationOption('--time-limit <time>', 'stop searching after this time, such as 30s or 5m').default(
        120_000,
        '2m',
      ),
    )
    .action(async (run: string, options: ShrinkOptions) => finish(await shrink(run, options)));
  addFlagAlias(command, '--time-limit', '--for');
}

async function shrink(run: string, options: ShrinkOptions): Promise<number> {
  if (existsSync(join(run, answersFile))) return shrinkAnswers(run, options);
  const plan = await readStoredPlan(join(run, 'plan.json'));
  // Resolve `latest`: the next run will point it elsewhere.
  const folder = realpathSync(run);
  const { events: history } = await readHistory(join(folder, 'history.jsonl'));
  const { choice, env, notice } = chosenNode(run, await readNodeRecord(folder), options);
  await openOutputFile(options.out, '--out');
  if (notice !== undefined) say(notice);
  using interrupt = interruptSignal();
  const node = await chooseNode(
    { ...choice, cluster: clusterKindForSuite(choice.image, options.cluster) },
    say,
    interrupt.signal,
  );
  requireReadable(node);
  const judgement = await judgeStored({ plan, history }, folder);
  try {
    const record = nodeRecord(choice, node, env);
    const shrunk = await shrinkRun(
      judgement,
      { ...node, env },
      { record, signal: interrupt.signal, searchMs: options.timeLimit },
    );
    if ('whyNot' in shrunk) {
      say(`No small test was made: ${shrunk.whyNot}.`);
      return undecidedExitCode;
    }
    const { test, whole } = shrunk;
    await keep(
      test,
      whole === 0
        ? 'No steps of the run show it, but a question does:'
        : `${whole} steps became ${test.steps.length}:`,
      options,
    );
    return 0;
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    say(renderNotTestable(error));
    return undecidedExitCode;
  }
}

async function keep(test: Reproducer, how: string, { out }: ShrinkOptions): Promise<void> {
  await writeReproducer(out, test);
  process.stdout.write(`${how}\n${renderSteps(test)}\n${test.seen}\n\n  ${againCommand(out)}\n`);
}

const answersSchema = z.object({
  answers: z.array(
    z.object({ name: z.string(), outcome: z.string(), isAdvice: z.boolean(), seen: z.string().optional() }),
  ),
});

/** A failed question needs no shrinking. */
async function shrinkAnswers(folder: string, options: ShrinkOptions): Promise<number> {
  const file = join(folder, answersFile);
  const read = answersSchema.safeParse(parseJson(await readText(file, 'the answers', answersMebibytesMax)));
  if (!read.success) throw usage(`${file} is not as "${labCommand} rules" writes it.`);
  const failed = read.data.answers.find(({ outcome, isAdvice }) => outcome === 'broken' && !isAdvice);
  if (failed === undefined) {
    say('No small test was made: no question failed.');
    return undecidedExitCode;
  }
  await openOutputFile(options.out, '--out');
  const { cmd, course, image, mutant, env } = options;
  const isNamed = (cmd ?? course ?? image ?? mutant) !== undefined;
  const record = isNamed
    ? nodeRecord(options, { kind: clusterKindForSuite(image, options.cluster) }, env)
    : undefined;
  await keep(reproducerOfCase(failed.name, failed.seen ?? '', record), 'A failed question:', options);
  return 0;
}

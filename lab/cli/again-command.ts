import type { Command } from 'commander';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { replaceFile } from '../replace-file.ts';
import { NodeNotAskable } from '../rules/learn-from.ts';
import { clusterToAsk } from '../rules/ask-node.ts';
import { renderNotAskable } from '../rules/render-answers.ts';
import { playAgain, timesUsual } from '../small-test/play-again.ts';
import {
  exitCodeOfPlays,
  playsToJunit,
  renderPlay,
  renderSteps,
  type PlayedFile,
} from '../small-test/render.ts';
import { readSmallTest, type SmallTest } from '../small-test/small-test.ts';
import type { Play } from '../small-test/runner.ts';
import { chosenNode } from './chosen-node.ts';
import { interruptSignal } from './interrupt.ts';
import { numberOption } from './option-values.ts';
import { addNodeOptions, addSpeaksOption, type NodeOptions } from './run-options.ts';
import { say } from './say.ts';

interface AgainOptions extends NodeOptions {
  readonly times: number;
  readonly junit?: string;
}

export function defineAgain(command: Command, finish: (exitCode: number) => void): void {
  addSpeaksOption(
    addNodeOptions(command.argument('<files...>', 'small tests, such as my-bug.json'), 'play them to'),
  )
    .addOption(
      numberOption('--times <count>', 'how often each is played, side by side', [1, 100], timesUsual),
    )
    .option('--junit <file>', 'write the results for a CI system as well')
    .action(async (files: readonly string[], options: AgainOptions) => finish(await again(files, options)));
}

async function again(files: readonly string[], options: AgainOptions): Promise<number> {
  // A mistake in the last file shows before the first is played.
  const tests = await Promise.all(files.map(async (file) => ({ file, test: await readSmallTest(file) })));
  using interrupt = interruptSignal();
  const played: PlayedFile[] = [];
  for (const { file, test } of tests) {
    process.stdout.write(`${file}\n${renderSteps(test)}\n`);
    const began = performance.now();
    const play = await playFile(file, test, options, interrupt.signal);
    const ms = performance.now() - began;
    played.push({ file, play, ms });
    process.stdout.write(`${renderPlay(play, ms)}\n`);
    if (interrupt.signal.aborted) break;
  }
  if (options.junit !== undefined) await replaceFile(options.junit, playsToJunit(played));
  return exitCodeOfPlays(played);
}

async function playFile(
  file: string,
  test: SmallTest,
  { times, ...options }: AgainOptions,
  signal: AbortSignal,
): Promise<Play> {
  const { choice, env } = chosenNode(file, test.node, options);
  const node = await chooseNode({ ...choice, cluster: clusterToAsk(choice.image) }, say, signal);
  requireReadable(node);
  try {
    return await playAgain(test, { ...node, env }, { times, signal });
  } catch (error) {
    if (!(error instanceof NodeNotAskable)) throw error;
    return { ms: 0, conversation: error.conversation, outcome: 'undecided', why: renderNotAskable(error) };
  }
}

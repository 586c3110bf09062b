import { resolve } from 'node:path';
import type { Command } from 'commander';
import { chooseNode, requireReadable } from '../course/choose-node.ts';
import { usage } from '../support/lab-error.ts';
import { openOutputFile } from '../support/open-output-file.ts';
import { replaceFile } from '../support/replace-file.ts';
import { NodeNotTestable } from '../conformance/runner/learn-from.ts';
import { clusterKindForSuite } from '../conformance/runner/test-node.ts';
import { renderNotTestable } from '../conformance/report/render-results.ts';
import { absentPeers } from '../conformance/steps/absent-peers.ts';
import { caseNamed } from '../conformance/reproducer/replay-case.ts';
import { replayReproducer, timesUsual } from '../conformance/reproducer/replay.ts';
import {
  exitCodeOfPlays,
  playsToJunit,
  renderPlay,
  renderSteps,
  type PlayedFile,
} from '../conformance/report/render-reproducer.ts';
import { readReproducer, type Reproducer } from '../conformance/reproducer/reproducer.ts';
import type { Play } from '../conformance/steps/runner.ts';
import { chosenNode, type NamedNode } from './chosen-node.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterOption, numberOption } from './option-values.ts';
import { addNodeOptions, addSpeaksOption, type NodeOptions } from './run-options.ts';
import { say } from './say.ts';

interface AgainOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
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
    .addOption(clusterOption())
    .option('--junit <file>', 'write the results for a CI system as well')
    .action(async (files: readonly string[], options: AgainOptions) => finish(await again(files, options)));
}

async function again(files: readonly string[], options: AgainOptions): Promise<number> {
  // A mistake in the last file shows before the first is played.
  const tests = await Promise.all(files.map((file) => prepare(file, options)));
  const { junit } = options;
  if (junit !== undefined && files.some((file) => resolve(file) === resolve(junit)))
    throw usage(`--junit would overwrite the small test ${junit}. Name another file.`);
  if (junit !== undefined) await openOutputFile(junit, '--junit');
  using interrupt = interruptSignal();
  const played: PlayedFile[] = [];
  for (const { file, test, node } of tests) {
    process.stdout.write(`${file}\n${renderSteps(test)}\n`);
    for (const { message } of absentPeers(test.voters, test.steps)) say(`Note: ${message}.`);
    if (node.notice !== undefined) say(node.notice);
    const began = performance.now();
    const play = await playFile(test, node, options, interrupt.signal);
    const ms = performance.now() - began;
    played.push({ file, play, ms });
    process.stdout.write(`${renderPlay(play, ms)}\n`);
    if (interrupt.signal.aborted) break;
  }
  if (junit !== undefined)
    await replaceFile(junit, playsToJunit(played), 'Make room, or name another place with --junit.');
  return exitCodeOfPlays(played);
}

async function prepare(file: string, options: AgainOptions) {
  const test = await readReproducer(file);
  for (const step of test.steps) if (step.do === 'question') caseNamed(step.name);
  return { file, test, node: chosenNode(file, test.node, options) };
}

async function playFile(
  test: Reproducer,
  { choice, env }: NamedNode,
  { times, cluster }: AgainOptions,
  signal: AbortSignal,
): Promise<Play> {
  const node = await chooseNode(
    { ...choice, cluster: clusterKindForSuite(choice.image, cluster) },
    say,
    signal,
  );
  requireReadable(node);
  try {
    return await replayReproducer(test, { ...node, env }, { times, signal });
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    return { ms: 0, conversation: error.conversation, outcome: 'undecided', why: renderNotTestable(error) };
  }
}

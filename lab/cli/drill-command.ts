import type { Command } from 'commander';
import { describeSkip, type Skip } from '../support/check-outcome.ts';
import { chooseNode } from '../course/choose-node.ts';
import { diskFaultItems, diskFaultNotice } from '../grade/disk-fault-items.ts';
import { startDrill, type Drill, type ItemResult } from '../grade/drill/drill.ts';
import {
  forgetMistake,
  keepQuestion,
  mistakeFile,
  mistakesOf,
  type FoundMistake,
} from '../grade/drill/mistakes.ts';
import {
  itemKey,
  keepPassed,
  partsLeft,
  partsNotPassed,
  readPassed,
  skippedIn,
  skippedKey,
} from '../grade/drill/passed-items.ts';
import { courseRubric, defaultRubric, readRubric } from '../grade/rubric/read-rubric.ts';
import type { Item, Part, Rubric } from '../grade/rubric/rubric.ts';
import { probeDisks } from '../grade/work/probe-disks.ts';
import { flag, labCommand } from '../support/lab-command.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { NodeNotTestable } from '../conformance/runner/learn-from.ts';
import type { LoneNode } from '../conformance/runner/lone-nodes.ts';
import { shellWord } from '../support/shell-word.ts';
import { replayReproducer } from '../conformance/reproducer/replay.ts';
import { renderPlay, renderSteps } from '../conformance/report/render-reproducer.ts';
import { reproducerOfRun } from '../conformance/shrink/reproducer-of-run.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { listed } from '../check/words.ts';
import { drillAdvice } from './drill-advice.ts';
import { describeNode } from './describe-node.ts';
import { wrapLines } from './wrap-lines.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterOption } from './option-values.ts';
import { addNodeOptions, sameNode, type NodeOptions } from './run-options.ts';
import { say } from './say.ts';

interface DrillOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly part?: string;
  readonly fromStart: boolean;
  readonly rubric?: string;
  readonly out: string;
}

const undecidedExitCode = 3;
const dotEveryMs = 2_000;
const defaultOut = 'store';

export function defineDrill(command: Command, finish: (exitCode: number) => void): void {
  addNodeOptions(command, 'drill')
    .addOption(clusterOption())
    .option('--part <name>', 'only this part, such as election')
    .option('--from-start', 'begin anew, instead of going on where the last drill stopped', false)
    .option(
      '--rubric <file>',
      "the parts and their items (default: the lab's own, or those of the course with --course)",
    )
    .option('--out <directory>', 'where runs are kept', defaultOut)
    .action(async (options: DrillOptions) => finish(await drill(options)));
}

async function drill(options: DrillOptions): Promise<number> {
  const { cluster, cmd, image, mutant, course, hint, env, out, fromStart } = options;
  const rubric = await readRubric(options.rubric ?? (course === undefined ? defaultRubric : courseRubric));
  const only = partNamed(options.part, rubric);
  const flags = flagsOf(options);
  const node = flags.join(' ');
  const passed = fromStart ? new Set<string>() : await readPassed(out, node);
  const goesOn = only === undefined && passed.size > 0;

  using interrupt = interruptSignal();
  const choice = { cluster, cmd, image, mutant, course, hint };
  const chosen = await chooseNode(choice, say, interrupt.signal);
  tell(`Drilling ${describeNode(choice, chosen.kind, 'drill')}`);
  if (goesOn) tell('Going on where the last drill stopped; --from-start begins anew.');

  const again = [labCommand, 'drill', ...flags].join(' ');
  const nodeUnderTest = { ...chosen, choice, env };
  const record = nodeRecord(choice, chosen, env);
  for (const mistake of fromStart ? [] : await mistakesOf(out, record)) {
    if (await isMended(mistake, nodeUnderTest, interrupt.signal)) continue;
    tell(`\nThen go on here:\n  ${again}`);
    return 1;
  }
  const trial = startDrill(nodeUnderTest, out, interrupt.signal);
  const noDiskFaults = await announceSkips(partsLeft(rubric, passed, only), nodeUnderTest);
  // Items that an earlier drill skipped would only be skipped again.
  const carried = noDiskFaults === undefined || only !== undefined ? [] : skippedIn(passed);
  const skips = new Map(noDiskFaults && carried.map((key) => [key, noDiskFaults]));
  for (const part of partsLeft(rubric, new Set([...passed, ...carried]), only)) {
    const exitCode = await drillPart(trial, part, async (item, result) => {
      const hasPassed = result?.standing.state === 'earned';
      const file = mistakeFile(out, part, item);
      if (result?.judgement !== undefined && result.exitCode !== 0)
        await reproducerOfRun(result.judgement, nodeUnderTest, {
          file,
          record,
          signal: interrupt.signal,
          say,
        });
      else if (result !== undefined && item.kind === 'rules')
        await keepQuestion(file, result.standing, record);
      if (hasPassed) passed.add(itemKey(part, item));
      else passed.delete(itemKey(part, item));
      const skip = result?.standing.state === 'skipped' ? result.standing.skipped : undefined;
      if (skip !== undefined) skips.set(itemKey(part, item), skip);
      if (skip?.lacks === undefined) passed.delete(skippedKey(part, item));
      else passed.add(skippedKey(part, item));
      await keepPassed(out, node, passed);
    });
    if (exitCode === 0) continue;
    tell(`\nThen go on here:\n  ${[again, ...flag('--part', only)].join(' ')}`);
    return exitCode;
  }

  const skipped = partsNotPassed(rubric, passed);
  if (skips.size > 0) tell(`\n${notTested(skips)}`);
  if (only !== undefined && skipped.includes(only)) {
    if (skips.size > 0) tell(`Nothing else in ${only} failed. The other parts:\n  ${again}`);
    return undecidedExitCode;
  }
  if (only === undefined) {
    tell(`\n${everythingHasPassed(skipped, goesOn)}`);
    tell(`Now all faults at random:\n  ${[labCommand, 'test', ...sameNode(choice, env)].join(' ')}`);
    // The next drill begins anew.
    await keepPassed(out, node, new Set());
  } else tell(`\nThe part ${only} has passed. The others:\n  ${again}`);
  return skips.size === 0 ? 0 : undecidedExitCode;
}

/** Names the items that need disk faults, if this machine has none, and returns why it has none. */
async function announceSkips(parts: readonly Part[], node: LoneNode): Promise<Skip | undefined> {
  const items = diskFaultItems(parts, node.labSyncsWrites === true);
  const skip = items.length === 0 ? undefined : await probeDisks(node);
  if (skip !== undefined) tell(diskFaultNotice(items, skip));
  return skip;
}

/** @param skips by `part/item` */
function notTested(skips: ReadonlyMap<string, Skip>): string {
  const byReason = Map.groupBy(skips, ([, skip]) => describeSkip(skip));
  return [...byReason]
    .map(([why, items]) => `Not tested: ${listed(items.map(([key]) => key))}, because ${why}`)
    .join('\n');
}

/** A mistake of an earlier drill is played again, which takes a second. */
async function isMended(mistake: FoundMistake, node: LoneNode, signal: AbortSignal): Promise<boolean> {
  const began = performance.now();
  const play = await replayReproducer(mistake.test, node, { signal }).catch(leaveToItems);
  if (play?.outcome === 'passed') await forgetMistake(mistake);
  if (play?.outcome !== 'failed') return true;
  tell(`\nA mistake of the last drill is still there:\n${renderSteps(mistake.test)}`);
  tell(`${renderPlay(play, performance.now() - began)}\n\n  ${labCommand} replay ${shellWord(mistake.file)}`);
  return false;
}

/** A node that does not start, or lacks a feature meanwhile, meets the items that say so. */
function leaveToItems(error: unknown): undefined {
  const isOfNode = error instanceof NodeNotTestable || (error instanceof LabError && error.code === 'usage');
  if (!isOfNode) throw error;
}

function everythingHasPassed(skipped: readonly string[], goesOn: boolean): string {
  const but = skipped.length === 0 ? '' : `, but for what was skipped in ${listed(skipped)}`;
  const when = goesOn ? ' Some of it passed in earlier drills, with your node as it was then.' : '';
  return `Everything has passed${but}.${when}`;
}

/** Returns the exit code of the first item that does not hold. */
async function drillPart(
  trial: Drill,
  part: Part,
  note: (item: Item, result: ItemResult | undefined) => Promise<void>,
): Promise<number> {
  const lacking = trial.lackingFor(part);
  if (lacking.length > 0) {
    tell(`\n${part.name}: skipped, since your node does not list the feature ${listed(lacking)}.`);
    return 0;
  }
  tell(`\n${part.name}: ${part.says}`);
  for (const item of trial.inOrder(part)) {
    const result = await watched(item, trial.try(part, item));
    await note(item, result);
    if (result?.exitCode === 0) continue;
    tell(result === undefined ? '\nInterrupted.' : drillAdvice(part, item, result.standing));
    return result?.exitCode ?? undecidedExitCode;
  }
  return 0;
}

function tell(line: string): void {
  process.stdout.write(`${wrapLines(line, process.stdout)}\n`);
}

function partNamed(part: string | undefined, { parts }: Rubric): string | undefined {
  if (part === undefined) return undefined;
  const names = parts.map(({ name }) => name);
  const found = names.find((name) => name.toLowerCase() === part.toLowerCase());
  if (found !== undefined) return found;
  throw usage(`There is no part "${part}". --part takes one of: ${names.join(', ')}.`);
}

/** The options that name the same node, and the same rubric, again. */
function flagsOf({ cluster, env, rubric, out, ...node }: DrillOptions): string[] {
  return [
    ...flag('--cluster', cluster === 'auto' ? undefined : cluster),
    ...sameNode(node, env),
    ...flag('--rubric', rubric),
    ...flag('--out', out === defaultOut ? undefined : out),
  ];
}

/** One line for an item: its sentence, a dot every other second, and the result. */
async function watched(
  { name, says }: Item,
  trying: Promise<ItemResult | undefined>,
): Promise<ItemResult | undefined> {
  process.stdout.write(`  ${name}: ${says} `);
  const dots = setInterval(() => process.stdout.write('.'), dotEveryMs);
  let result: ItemResult | undefined;
  try {
    result = await trying;
    return result;
  } finally {
    clearInterval(dots);
    tell(result === undefined ? '' : ` ${inWords(result.standing)}`);
  }
}

function inWords(standing: ItemResult['standing']): string {
  switch (standing.state) {
    case 'earned':
      return 'ok';
    case 'unsupported':
      return standing.why;
    case 'skipped':
      return `skipped: ${describeSkip(standing.skipped)}`;
    case 'lost':
      return 'NO';
    case 'not-graded':
    case 'pending':
      return 'undecided';
  }
}

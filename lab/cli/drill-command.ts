import type { Command } from 'commander';
import type { ItemStatus } from '../grade/score/item-status.ts';
import { describeSkip, type Skip } from '../support/check-outcome.ts';
import { chooseNode } from '../course/choose-node.ts';
import { diskFaultItems, diskFaultNotice } from '../grade/disk-fault-items.ts';
import { startDrill, type Drill, type ItemResult } from '../grade/drill/drill.ts';
import {
  deleteSavedReproducer,
  saveFailedCase,
  savedReproducerFile,
  savedReproducersOf,
  type SavedReproducer,
} from '../grade/drill/saved-reproducers.ts';
import {
  itemKey,
  writePassed,
  partsLeft,
  partsNotPassed,
  readPassed,
  skippedIn,
  skippedKey,
} from '../grade/drill/passed-items.ts';
import { courseRubric, defaultRubric, readRubric } from '../grade/rubric/read-rubric.ts';
import type { Item, Part, Rubric } from '../grade/rubric/rubric.ts';
import { probeDisks } from '../grade/work/probe-disks.ts';
import { flag, labCommand, replayCommand } from '../support/lab-command.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { NodeNotTestable } from '../conformance/runner/node-not-testable.ts';
import type { SingleNode } from '../conformance/runner/node-launcher.ts';
import { replayReproducer } from '../conformance/reproducer/replay.ts';
import { renderReplay, renderSteps } from '../conformance/report/render-reproducer.ts';
import { reproducerOfRun } from '../conformance/shrink/reproducer-of-run.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { listed } from '../check/format.ts';
import { drillAdvice } from './drill-advice.ts';
import { describeNode } from './describe-node.ts';
import { wrapLines } from './wrap-lines.ts';
import { interruptSignal } from './interrupt.ts';
import { clusterOption } from './option-values.ts';
import { addNodeOptions, sameNode, type NodeOptions } from './run-options.ts';
import { logLine } from './log-line.ts';

interface DrillOptions extends NodeOptions {
  readonly cluster: 'auto' | 'docker' | 'process';
  readonly part?: string;
  readonly fromStart: boolean;
  readonly rubric?: string;
  readonly out: string;
}

const inconclusiveExitCode = 3;
const dotIntervalMs = 2_000;
const defaultOut = 'store';

export function defineDrill(command: Command, finish: (exitCode: number) => void): void {
  addNodeOptions(command, 'drill')
    .addOption(clusterOption())
    .option('--part <name>', 'run only this part, such as election')
    .option('--from-start', 'start over instead of resuming where the last drill stopped', false)
    .option(
      '--rubric <file>',
      'the rubric to drill (default: the built-in one, or the course rubric with --course)',
    )
    .option('--out <directory>', 'where runs are stored', defaultOut)
    .action(async (options: DrillOptions) => finish(await drill(options)));
}

async function drill(options: DrillOptions): Promise<number> {
  const { cluster, cmd, image, mutant, variant, course, hint, env, out, fromStart } = options;
  const rubric = await readRubric(options.rubric ?? (course === undefined ? defaultRubric : courseRubric));
  const only = partNamed(options.part, rubric);
  const flags = flagsOf(options);
  const node = flags.join(' ');
  const passed = fromStart ? new Set<string>() : await readPassed(out, node);
  const isResuming = only === undefined && passed.size > 0;

  using interrupt = interruptSignal();
  const choice = { cluster, cmd, image, mutant, variant, course, hint };
  const chosen = await chooseNode(choice, logLine, interrupt.signal);
  print(`Drilling ${describeNode(choice, chosen.kind, 'drill')}`);
  if (isResuming) print('Resuming where the last drill stopped. Use --from-start to start over.');

  const rerunCommand = [labCommand, 'drill', ...flags].join(' ');
  const nodeUnderTest = { ...chosen, choice, env };
  const record = nodeRecord(choice, chosen, env);
  for (const saved of fromStart ? [] : await savedReproducersOf(out, record)) {
    if (await isFixed(saved, nodeUnderTest, interrupt.signal)) continue;
    print(`\nAfter the fix, resume with:\n  ${rerunCommand}`);
    return 1;
  }
  const trial = startDrill(nodeUnderTest, out, interrupt.signal);
  const noDiskFaults = await announceSkips(partsLeft(rubric, passed, only), nodeUnderTest);
  // An earlier drill may have skipped rubric items because disk faults were unavailable. If they are still
  // unavailable, do not rerun those items.
  const carried = noDiskFaults === undefined || only !== undefined ? [] : skippedIn(passed);
  const skips = new Map(noDiskFaults && carried.map((key) => [key, noDiskFaults]));
  for (const part of partsLeft(rubric, new Set([...passed, ...carried]), only)) {
    const exitCode = await drillPart(trial, part, async (item, result) => {
      const hasPassed = result?.status.state === 'earned';
      const file = savedReproducerFile(out, part, item);
      if (result?.judgement !== undefined && result.exitCode !== 0)
        await reproducerOfRun(result.judgement, nodeUnderTest, {
          file,
          record,
          signal: interrupt.signal,
          logLine,
        });
      else if (result !== undefined && item.kind === 'rules')
        await saveFailedCase(file, result.status, record);
      if (hasPassed) passed.add(itemKey(part, item));
      else passed.delete(itemKey(part, item));
      const skip = result?.status.state === 'skipped' ? result.status.skipped : undefined;
      if (skip !== undefined) skips.set(itemKey(part, item), skip);
      if (skip?.lacks === undefined) passed.delete(skippedKey(part, item));
      else passed.add(skippedKey(part, item));
      await writePassed(out, node, passed);
    });
    if (exitCode === 0) continue;
    print(`\nTo resume:\n  ${[rerunCommand, ...flag('--part', only)].join(' ')}`);
    return exitCode;
  }

  const skipped = partsNotPassed(rubric, passed);
  if (skips.size > 0) print(`\n${notTested(skips)}`);
  if (only !== undefined && skipped.includes(only)) {
    if (skips.size > 0) print(`Nothing else in ${only} failed. To run the other parts:\n  ${rerunCommand}`);
    return inconclusiveExitCode;
  }
  if (only === undefined) {
    print(`\n${describeSuccess(skipped, isResuming)}`);
    print(`Next, test with random faults:\n  ${[labCommand, 'test', ...sameNode(choice, env)].join(' ')}`);
    // Reset the progress, so that the next drill starts over.
    await writePassed(out, node, new Set());
  } else print(`\nPart ${only} passed. To run the other parts:\n  ${rerunCommand}`);
  return skips.size === 0 ? 0 : inconclusiveExitCode;
}

/**
 * If this machine cannot inject disk faults, prints the rubric items that need them and returns the reason.
 */
async function announceSkips(parts: readonly Part[], node: SingleNode): Promise<Skip | undefined> {
  const items = diskFaultItems(parts, node.labSyncsWrites === true);
  const skip = items.length === 0 ? undefined : await probeDisks(node);
  if (skip !== undefined) print(diskFaultNotice(items, skip));
  return skip;
}

/**
 * Returns one line for each reason why rubric items were skipped.
 * @param skips keyed by `part/item`
 */
function notTested(skips: ReadonlyMap<string, Skip>): string {
  const byReason = Map.groupBy(skips, ([, skip]) => describeSkip(skip));
  return [...byReason]
    .map(([why, items]) => `Not tested: ${listed(items.map(([key]) => key))}, because ${why}`)
    .join('\n');
}

/**
 * Replays a reproducer that an earlier drill saved, which takes about a second. If the node now passes, the
 * reproducer is deleted. Returns false only if the bug is still there.
 */
async function isFixed(saved: SavedReproducer, node: SingleNode, signal: AbortSignal): Promise<boolean> {
  const began = performance.now();
  const result = await replayReproducer(saved.test, node, { signal }).catch(ignoreNodeError);
  if (result?.outcome === 'passed') await deleteSavedReproducer(saved);
  if (result?.outcome !== 'failed') return true;
  print(`\nA bug from the last drill is not fixed yet:\n${renderSteps(saved.test)}`);
  print(`${renderReplay(result, performance.now() - began)}\n\n  ${replayCommand(saved.file)}`);
  return false;
}

/**
 * Ignores two errors of a replay: the node does not start, or the node no longer supports a required feature.
 * The drill reports both problems later, when it runs the rubric items.
 */
function ignoreNodeError(error: unknown): undefined {
  const isNodeError =
    error instanceof NodeNotTestable || (error instanceof LabError && error.code === 'usage');
  if (!isNodeError) throw error;
}

function describeSuccess(skipped: readonly string[], isResuming: boolean): string {
  const except = skipped.length === 0 ? '' : `, except for the skipped items in ${listed(skipped)}`;
  const note = isResuming
    ? ' Some items passed in earlier drills, possibly with an earlier version of your node.'
    : '';
  return `Everything passed${except}.${note}`;
}

/**
 * Runs the items of a rubric part until one fails or is inconclusive. Returns that item's exit code, or 0.
 */
async function drillPart(
  trial: Drill,
  part: Part,
  onResult: (item: Item, result: ItemResult | undefined) => Promise<void>,
): Promise<number> {
  const missing = trial.missingFeaturesFor(part);
  if (missing.length > 0) {
    print(`\n${part.name}: skipped because your node does not list the feature ${listed(missing)}.`);
    return 0;
  }
  print(`\n${part.name}: ${part.says}`);
  for (const item of trial.inOrder(part)) {
    const result = await withProgress(item, trial.try(part, item));
    await onResult(item, result);
    if (result?.exitCode === 0) continue;
    print(result === undefined ? '\nInterrupted.' : drillAdvice(part, item, result.status));
    return result?.exitCode ?? inconclusiveExitCode;
  }
  return 0;
}

function print(line: string): void {
  process.stdout.write(`${wrapLines(line, process.stdout)}\n`);
}

function partNamed(part: string | undefined, { parts }: Rubric): string | undefined {
  if (part === undefined) return undefined;
  const names = parts.map(({ name }) => name);
  const found = names.find((name) => name.toLowerCase() === part.toLowerCase());
  if (found !== undefined) return found;
  throw usage(`Unknown part "${part}". --part takes one of: ${names.join(', ')}.`);
}

/** Returns the flags that select the same node and rubric again. */
function flagsOf({ cluster, env, rubric, out, ...node }: DrillOptions): string[] {
  return [
    ...flag('--cluster', cluster === 'auto' ? undefined : cluster),
    ...sameNode(node, env),
    ...flag('--rubric', rubric),
    ...flag('--out', out === defaultOut ? undefined : out),
  ];
}

/** Prints a rubric item's description, then a dot every two seconds while it runs, and then its result. */
async function withProgress(
  { name, says }: Item,
  running: Promise<ItemResult | undefined>,
): Promise<ItemResult | undefined> {
  process.stdout.write(`  ${name}: ${says} `);
  const dots = setInterval(() => process.stdout.write('.'), dotIntervalMs);
  let result: ItemResult | undefined;
  try {
    result = await running;
    return result;
  } finally {
    clearInterval(dots);
    print(result === undefined ? '' : ` ${describeStatus(result.status)}`);
  }
}

function describeStatus(status: ItemStatus): string {
  switch (status.state) {
    case 'earned':
      return 'ok';
    case 'unsupported':
      return status.why;
    case 'skipped':
      return `skipped: ${describeSkip(status.skipped)}`;
    case 'lost':
      return 'FAIL';
    case 'not-graded':
    case 'pending':
      return 'inconclusive';
  }
}

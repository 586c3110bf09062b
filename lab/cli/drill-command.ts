/** `raft-lab drill`: runs the parts of a rubric as stages, and resumes where the last call stopped. */
import type { Command } from 'commander';
import { chooseNode } from '../course/choose-node.ts';
import type { SingleNode } from '../conformance/runner/node-launcher.ts';
import { diskFaultItems, diskFaultNotice } from '../grade/disk-fault-items.ts';
import {
  itemKey,
  partsLeft,
  readPassed,
  skippedIn,
  skippedKey,
  writePassed,
} from '../grade/drill/passed-items.ts';
import { courseRubric, defaultRubric, readRubric } from '../grade/rubric/read-rubric.ts';
import type { Item, Part } from '../grade/rubric/rubric.ts';
import type { ItemStatus } from '../grade/score/item-status.ts';
import { probeDisks } from '../grade/work/probe-disks.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import type { Skip } from '../support/check-outcome.ts';
import { flag, labCommand } from '../support/lab-command.ts';
import { describeNode } from './describe-node.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine, printerFor } from './log-line.ts';
import { clusterOption, type ClusterChoice } from './option-values.ts';
import { addNodeOptions, sameNode, type NodeOptions } from './run-options.ts';
import { withSavedReproducers } from './stages/last-failure.ts';
import { partsNamed, rubricStages } from './stages/rubric-stages.ts';
import { runStages } from './stages/run-stages.ts';
import { notSimulated, type Stage, type StageContext } from './stages/stage.ts';

interface DrillOptions extends NodeOptions {
  readonly cluster: ClusterChoice;
  readonly part?: string;
  readonly fromStart: boolean;
  readonly rubric?: string;
  readonly out: string;
  readonly json: boolean;
}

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
    .option('--json', 'print the results as JSON on standard output', false)
    .action(async (options: DrillOptions) => finish(await drill(options)));
}

async function drill(options: DrillOptions): Promise<number> {
  const { cluster, cmd, image, mutant, variant, course, hint, env, out, fromStart, json } = options;
  const rubric = await readRubric(options.rubric ?? (course === undefined ? defaultRubric : courseRubric));
  const only = partsNamed(options.part, rubric);
  const flags = flagsOf(options);
  const key = flags.join(' ');
  const passed = fromStart ? new Set<string>() : await readPassed(out, key);
  const isResuming = only === undefined && passed.size > 0;

  using interrupt = interruptSignal();
  const { signal } = interrupt;
  const choice = { cluster, cmd, image, mutant, variant, course, hint };
  const node = { ...(await chooseNode(choice, logLine, signal)), choice, env };
  const command = [labCommand, 'drill', ...flags].join(' ');
  const context: StageContext = {
    choice,
    env,
    record: nodeRecord(choice, node, env),
    node: () => Promise.resolve(node),
    out,
    command,
    signal,
    simulated: notSimulated,
    isCoursework: true,
    isThorough: false,
    expected: undefined,
  };
  const noDiskFaults = await announceSkips(partsLeft(rubric, passed, only), node, json);
  // An earlier drill may have skipped rubric items because disk faults were unavailable. If they are still
  // unavailable, do not rerun those items.
  const carried = noDiskFaults === undefined || only !== undefined ? [] : skippedIn(passed);
  const stages = [
    ...(await rubricStages(context, partsLeft(rubric, new Set([...passed, ...carried]), only), {
      isSelected: only !== undefined,
      onResult: (part, item, status) => writePassed(out, key, remember(passed, part, item, status)),
    })),
    ...(noDiskFaults === undefined || carried.length === 0 ? [] : [skippedEarlier(carried, noDiskFaults)]),
  ];
  const resuming =
    '\nResuming after the items that passed in earlier drills. Use --from-start to start over.';
  const next = only === undefined ? [labCommand, 'verify', ...sameNode(choice, env)].join(' ') : command;
  const { exitCode, isComplete } = await runStages(
    fromStart ? stages : await withSavedReproducers(context, stages),
    {
      title: `Drilling ${describeNode(choice, node.kind, 'drill')}${isResuming ? resuming : ''}`,
      rerun: [command, ...flag('--part', only?.join())].join(' '),
      afterPass: ['', `Next: ${next}`],
      json,
      signal,
    },
  );
  // Reset the progress, so that the next drill starts over.
  if (isComplete && only === undefined) await writePassed(out, key, new Set());
  return exitCode;
}

/** Updates the marks of `drill.json` with the result of a rubric item, and returns them. */
function remember(marks: Set<string>, part: Part, item: Item, status: ItemStatus): Set<string> {
  if (status.state === 'earned') marks.add(itemKey(part, item));
  else marks.delete(itemKey(part, item));
  if (status.state === 'skipped' && status.skipped.lacks !== undefined) marks.add(skippedKey(part, item));
  else marks.delete(skippedKey(part, item));
  return marks;
}

/** @param keys rubric items, as `part/item` */
function skippedEarlier(keys: readonly string[], skip: Skip): Stage {
  const notTested = keys.map((what) => ({ what, ...skip }));
  return {
    name: 'disk faults',
    run: () => Promise.resolve({ outcome: 'skipped', exitCode: 3, summary: skip.reason, notTested }),
  };
}

/**
 * If this machine cannot inject disk faults, prints the rubric items that need them and returns the reason.
 */
async function announceSkips(
  parts: readonly Part[],
  node: SingleNode,
  json: boolean,
): Promise<Skip | undefined> {
  const items = diskFaultItems(parts, node.labSyncsWrites === true);
  const skip = items.length === 0 ? undefined : await probeDisks(node);
  if (skip !== undefined) printerFor(json)(diskFaultNotice(items, skip));
  return skip;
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

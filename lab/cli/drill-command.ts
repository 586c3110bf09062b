/** `raft-lab drill`: runs the parts of a rubric as stages, and resumes where the last call stopped. */
import type { Command } from 'commander';
import type { BuiltNode } from '../cluster/choose-cluster.ts';
import { commandFor, describeNode, nodeArguments, type NodeOptions } from '../cluster/node-spec.ts';
import { diskFaultItems, diskFaultNotice } from '../grade/disk-fault-items.ts';
import {
  itemKey,
  partsLeft,
  readPassed,
  skippedIn,
  skippedKey,
  writePassed,
} from '../grade/drill/passed-items.ts';
import { partStages, partsNamed, rubricFor } from '../grade/drill/rubric-stages.ts';
import type { Item, Part } from '../grade/rubric/rubric.ts';
import type { ItemStatus } from '../grade/score/item-status.ts';
import { probeDisks } from '../grade/work/probe-disks.ts';
import { findNode } from '../prepare/find-node.ts';
import { openStore } from '../prepare/own-folders.ts';
import { withSavedReproducers } from '../stages/last-failure.ts';
import { asRequired, skippedStage } from '../stages/result.ts';
import type { Stage } from '../stages/stage.ts';
import { buildForBothClocks } from '../stages/verify.ts';
import type { Skip } from '../support/check-outcome.ts';
import { flag } from '../support/lab-command.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine, printerFor } from './log-line.ts';
import { clusterOption } from './option-values.ts';
import { addFolderArgument, addNodeOptions, addOutOption } from './run-options.ts';
import { showStages } from './show-stages.ts';

interface DrillOptions extends NodeOptions {
  readonly part?: string;
  readonly fromStart: boolean;
  readonly rubric?: string;
  readonly out?: string;
  readonly json: boolean;
}

export function defineDrill(command: Command, finish: (exitCode: number) => void): void {
  addOutOption(addNodeOptions(addFolderArgument(command), 'drill'))
    .addOption(clusterOption())
    .option('--part <name>', 'run only this part, such as election')
    .option('--from-start', 'start over instead of resuming where the last drill stopped', false)
    .option(
      '--rubric <file>',
      'the rubric to drill (default: the built-in one, or the course rubric with --course)',
    )
    .option('--json', 'print the results as JSON on standard output', false)
    .action(async (folder: string | undefined, options: DrillOptions) =>
      finish(await drill({ ...options, folder })),
    );
}

async function drill(options: DrillOptions): Promise<number> {
  const { fromStart, json } = options;
  const spec = await findNode(options, { command: 'drill' });
  const rubric = await rubricFor(spec, options.rubric);
  const only = partsNamed(options.part, rubric);
  const out = await openStore(options.out);
  const flags = [
    ...flag('--rubric', options.rubric),
    ...flag('--out', options.out === 'store' ? undefined : options.out),
  ];
  // Earlier releases had no flag for the reference node, and the progress that they stored still counts.
  const key = [...nodeArguments(spec).filter((word) => word !== '--reference'), ...flags].join(' ');
  const passed = fromStart ? new Set<string>() : await readPassed(out, key);
  const isResuming = only === undefined && passed.size > 0;

  using interrupt = interruptSignal();
  const context = { out, logLine, signal: interrupt.signal };
  const built = await buildForBothClocks(spec, { ...context, prefersContainers: true });
  const { node } = built;
  const noDiskFaults = await announceSkips(partsLeft(rubric, passed, only), node, json);
  // An earlier drill may have skipped rubric items because disk faults were unavailable. If they are still
  // unavailable, do not rerun those items.
  const carried = noDiskFaults === undefined || only !== undefined ? [] : skippedIn(passed);
  const groups = [
    ...partStages(node, rubric, only, {
      done: new Set([...passed, ...carried]),
      onResult: (part, item, status) => writePassed(out, key, remember(passed, part, item, status)),
    }),
    ...(noDiskFaults === undefined || carried.length === 0 ? [] : [[skippedEarlier(carried, noDiskFaults)]]),
  ];
  const command = commandFor('drill', spec, ...flags);
  const resuming =
    '\nResuming after the items that passed in earlier drills. Use --from-start to start over.';
  const all = fromStart ? groups : await withSavedReproducers(node, out, groups);
  const { exitCode, screen } = await showStages(built, all, context, {
    title: `Drilling ${describeNode(spec)}${isResuming ? resuming : ''}`,
    rerun: [command, ...flag('--part', only?.join())].join(' '),
    afterPass: ['', `Next: ${only === undefined ? commandFor('verify', spec) : command}`],
    json,
  });
  // Every stage has passed or was skipped, so the next drill starts over.
  if (screen === undefined && only === undefined) await writePassed(out, key, new Set());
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
  const checks = keys.flatMap((key) => skippedStage(key, 'machine', skip).checks);
  return {
    name: 'disk faults',
    run: () => Promise.resolve(asRequired({ checks, summary: skip.reason, evidence: undefined })),
  };
}

/**
 * If this machine cannot inject disk faults, prints the rubric items that need them and returns the reason.
 */
async function announceSkips(
  parts: readonly Part[],
  node: BuiltNode,
  json: boolean,
): Promise<Skip | undefined> {
  const items = diskFaultItems(parts, node.labSyncsWrites === true);
  const skip = items.length === 0 ? undefined : await probeDisks(node);
  if (skip !== undefined) printerFor(json)(diskFaultNotice(items, skip));
  return skip;
}

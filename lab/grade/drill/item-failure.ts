/** Explains a rubric item that did not pass, and saves its reproducer. */
import { join } from 'node:path';
import type { BuiltNode } from '../../cluster/choose-cluster.ts';
import { suiteFailure } from '../../conformance/report/suite-failure.ts';
import { writeReproducer } from '../../conformance/reproducer/reproducer.ts';
import { reproducerOfCase } from '../../conformance/shrink/shrink-run.ts';
import type { FailureScreen, Row } from '../../results/report/failure-screen.ts';
import { runOutput, withNodeOutput } from '../../results/report/node-output.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { withReproducer } from '../../stages/cluster-stage.ts';
import { failedName, type CheckResult, type StageResult } from '../../stages/result.ts';
import type { StageContext } from '../../stages/stage.ts';
import { replayCommand } from '../../support/lab-command.ts';
import type { Part } from '../rubric/rubric.ts';
import type { ItemEvidence } from '../score/item-status.ts';
import { linearizableWrites } from '../score/linearizable-writes.ts';
import type { ItemResult } from './drill.ts';

/** The course chapter for each part of the default rubric. */
const chapters: ReadonlyMap<string, string> = new Map([
  ['contract', '1-election'],
  ['election', '1-election'],
  ['replication', '2-replication'],
  ['persistence', '3-persistence'],
  ['reads', '4-reads'],
  ['exactly-once', '5-retries-and-snapshots'],
  ['snapshots', '5-retries-and-snapshots'],
  ['membership', '6-membership'],
]);

interface FailedItem {
  readonly part: Pick<Part, 'name'>;
  readonly check: CheckResult;
  readonly result: ItemResult;
  /** Where the reproducer is saved. */
  readonly file: string;
}

export async function itemFailure(
  node: BuiltNode,
  context: StageContext,
  item: FailedItem,
): Promise<Pick<StageResult, 'failed' | 'rule' | 'screen'>> {
  const { status } = item.result;
  const shown = 'shown' in status ? status.shown.at(-1) : undefined;
  const screen = await (item.result.run === undefined
    ? ofChecks(node, item, shown)
    : ofRun(node, context, item, item.result.run, shown));
  const chapter = chapters.get(item.part.name);
  const read: Row[] = chapter === undefined ? [] : [['read', `docs/course/${chapter}.md`]];
  return {
    failed: shown?.findings[0]?.property ?? (item.result.api && failedName(item.result.api)),
    rule: shown?.findings[0]?.rule,
    screen: { ...screen, links: [...screen.links, ...read] },
  };
}

/** Returns the screen that `doctor` or `rules` would show for the item's own failure. */
async function ofChecks(
  node: BuiltNode,
  item: FailedItem,
  shown: ItemEvidence | undefined,
): Promise<FailureScreen> {
  const { api, cases } = item.result;
  const name = shown?.findings[0]?.property;
  const failed = cases?.evidence.results.find(({ testCase }) => testCase.name === name);
  if (cases === undefined || failed?.outcome !== 'failed')
    return (cases ?? api)?.screen ?? plainScreen(item, shown);
  const { command, report, run } = cases.evidence;
  const { testCase, seen, crash } = failed;
  await writeReproducer(item.file, reproducerOfCase(testCase.name, seen, nodeRecord(node), crash?.point));
  const replays = new Map(
    run.simulated.has(testCase.name) ? [] : [[testCase.name, replayCommand(item.file)]],
  );
  return suiteFailure({ results: [failed], command, report, replays }) ?? plainScreen(item, shown);
}

async function ofRun(
  node: BuiltNode,
  context: StageContext,
  item: FailedItem,
  run: NonNullable<ItemResult['run']>,
  shown: ItemEvidence | undefined,
): Promise<FailureScreen> {
  const isSimulated = run.evidence.info.cluster === 'sim';
  // The search for a reproducer would use test cases of later steps.
  const { screen, evidence } =
    isSimulated || context.starter !== undefined
      ? run
      : await withReproducer(node, context, run, { file: item.file });
  const { judgement, info } = evidence;
  // The explanation of a whole run may be about something that a later part covers, such as a stale read.
  const isAboutItem =
    (shown?.remarks.length ?? 0) === 0 && shown?.findings[0]?.property !== linearizableWrites;
  if (screen !== undefined && judgement.verdict === 'fail' && isAboutItem) return screen;
  const links: Row[] = [
    ['replay', info.reproducer?.again ?? info.replay ?? ''],
    ['report', join(info.directory, 'report.html')],
  ];
  return withNodeOutput({ ...plainScreen(item, shown), links }, runOutput(judgement, info));
}

function plainScreen(
  { check, result: { status } }: FailedItem,
  shown: ItemEvidence | undefined,
): FailureScreen {
  const [first, ...others] = shown?.findings ?? [];
  return {
    verdict: check.outcome === 'failed' ? 'fail' : 'undecided',
    headline: first?.summary ?? ('why' in status ? status.why : ''),
    output: first?.details ?? [],
    facts: [['cause', first?.why ?? '']],
    others: others.map(({ summary }) => summary),
    links: [],
  };
}

/** Describes a rubric item that did not pass. */
import { join } from 'node:path';
import { suiteFailure } from '../../conformance/report/suite-failure.ts';
import type { ItemResult } from '../../grade/drill/drill.ts';
import type { Part } from '../../grade/rubric/rubric.ts';
import { linearizableWrites } from '../../grade/score/linearizable-writes.ts';
import type { FailureScreen, Row } from '../../results/report/failure-screen.ts';
import { runFailure } from '../../results/report/run-failure.ts';
import { replayCommand } from '../../support/lab-command.ts';
import { terminalLanguage } from '../report.ts';
import { apiScreen } from './api-stage.ts';
import type { StageContext, StageResult } from './stage.ts';

/** The course chapter for each part of the default rubric. */
const chapters: Readonly<Record<string, string>> = {
  contract: '1-election',
  election: '1-election',
  replication: '2-replication',
  persistence: '3-persistence',
  reads: '4-reads',
  'exactly-once': '5-retries-and-snapshots',
  snapshots: '5-retries-and-snapshots',
  membership: '6-membership',
};

/** @param file the reproducer that was saved for a failed test case */
export function itemFailure(
  { command }: Pick<StageContext, 'command'>,
  part: Pick<Part, 'name'>,
  result: ItemResult,
  file: string,
): Pick<StageResult, 'failed' | 'screen'> {
  const screen = evidenceOf(result, `${command} --part ${part.name}`, file) ?? plainScreen(result);
  const chapter = chapters[part.name];
  const read: Row[] = chapter === undefined ? [] : [['read', `docs/course/${chapter}.md`]];
  const failed = lastEvidence(result)?.findings[0]?.property;
  return { failed, screen: { ...screen, links: [...screen.links, ...read] } };
}

function lastEvidence({ status }: ItemResult) {
  return 'shown' in status ? status.shown.at(-1) : undefined;
}

/** Returns the screen that `doctor`, `rules` or `test` would show, if it is about the item's own failure. */
function evidenceOf(result: ItemResult, command: string, file: string): FailureScreen | undefined {
  const { run, findings = [], results = [] } = result;
  const { findings: [first] = [], remarks = [] } = lastEvidence(result) ?? {};
  // The explanation of a whole run may be about something that a later part covers, such as a stale read.
  if (run !== undefined)
    return remarks.length > 0 || first?.property === linearizableWrites
      ? undefined
      : runFailure(run.judgement, run.info, terminalLanguage());
  if (first === undefined) return undefined;
  const failed = results.filter(({ testCase }) => testCase.name === first.property);
  if (failed.length === 0) return apiScreen(findings, command);
  return suiteFailure({
    results: failed,
    command,
    replays: new Map([[first.property, replayCommand(file)]]),
  });
}

function plainScreen(result: ItemResult): FailureScreen {
  const { status, exitCode, run } = result;
  const [first, ...others] = lastEvidence(result)?.findings ?? [];
  const { directory, reproducer, replay } = run?.info ?? {};
  return {
    verdict: exitCode === 1 || exitCode === 2 ? 'fail' : 'undecided',
    headline: first?.summary ?? ('why' in status ? status.why : ''),
    output: first?.details ?? [],
    facts: [['cause', first?.why ?? '']],
    others: others.map(({ summary }) => summary),
    links: [
      ['replay', reproducer?.again ?? replay ?? ''],
      ['report', directory === undefined ? '' : join(directory, 'report.html')],
    ],
  };
}

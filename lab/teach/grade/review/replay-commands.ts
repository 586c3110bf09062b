/** Gives a replay command to the failures that have no stored run: builds, contract checks and test cases. */
import { join } from 'node:path';
import { labCommand } from '../../../support/lab-command.ts';
import { shellWord } from '../../../support/shell-word.ts';
import type { Item } from '../rubric/rubric.ts';
import type { ItemGrade } from '../score/grade.ts';
import type { ItemEvidence, ItemFinding } from '../score/item-status.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { GradingCluster } from '../work/task.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';
import { serviceFolders } from '../../raftgo/service-folder.ts';

interface ReplayCommands {
  /** Reads, builds and starts the submission, and checks the contract. */
  readonly start: string;
  readonly verify: string;
}

export function replayCommands(
  { manifest, directory = '.' }: SubmissionRecord,
  cluster: GradingCluster,
  service?: ServiceApi,
): ReplayCommands {
  const course = 'problem' in manifest ? undefined : manifest.course;
  if (service !== undefined && course !== undefined) {
    const verify = `${labCommand} verify ${shellWord(join(directory, course, '..', serviceFolders[service]))}`;
    return { start: verify, verify };
  }
  const folder = shellWord(course === undefined ? directory : join(directory, course));
  // A build changes its folder, and the submission would then count as a new version.
  const [copy, place] =
    'build' in manifest ? [`copy=$(mktemp -d) && cp -R ${folder}/. "$copy" && `, '"$copy"'] : ['', folder];
  const command = (name: string): string =>
    `${copy}${labCommand} ${name} ${place}${cluster === 'docker' ? ' --cluster docker' : ''}`;
  const start =
    'problem' in manifest
      ? `${command('grade')} --single --list`
      : `${command('verify')} --stage api --keep-going`;
  return { start, verify: command('verify') };
}

export function withReplays(
  item: ItemGrade,
  kind: Item['kind'] | undefined,
  { start, verify }: ReplayCommands,
): ItemGrade & { readonly replay?: string } {
  const { status } = item;
  const { replay: own, replayFlags: flags } = ('first' in status ? status.first : undefined) ?? {};
  const ofFirst = own ?? (flags && `${verify} ${flags}`);
  if (status.state !== 'lost') return ofFirst === undefined ? item : { ...item, replay: ofFirst };
  const commandFor = (
    { seed, replay }: ItemEvidence,
    { property: check, replayFlags }: ItemFinding,
  ): string | undefined => {
    if (replayFlags !== undefined) return `${verify} ${replayFlags}`;
    if (seed !== undefined) return replay;
    return kind === 'rules' ? `${verify} --only ${check}` : start;
  };
  const shown = status.shown.map((evidence) => ({
    ...evidence,
    findings: evidence.findings.map((finding) => ({
      ...finding,
      replay: finding.replay ?? commandFor(evidence, finding),
    })),
  }));
  return {
    ...item,
    status: { ...status, shown },
    replay: ofFirst ?? (kind === 'rules' ? `${verify} --stage conformance,crash-points` : start),
  };
}

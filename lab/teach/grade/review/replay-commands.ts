/** Gives every failure the command that replays its reproducer. Those without a stored run get a file that names the test. */
import { join } from 'node:path';
import { savedTestFile } from '../../../results/run-store/saved-test.ts';
import { labCommand, replayCommand } from '../../../support/lab-command.ts';
import { shellWord } from '../../../support/shell-word.ts';
import type { ItemGrade } from '../score/grade.ts';
import type { ItemEvidence, ItemFinding } from '../score/item-status.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { GradingCluster } from '../work/task.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';
import { serviceFolders } from '../../raftgo/service-folder.ts';

interface ReplayCommands {
  /** Builds and starts the submission, and checks the contract. Undefined if the submission has no node. */
  start(): string | undefined;
  /** @param flags those of `verify` that select the test */
  of(flags: string): string;
  /** The tests of the reproducers that the commands name, by their paths in the folder of the grades. */
  readonly reproducers: Readonly<Record<string, string>>;
}

/** The flags that belong to the node, and so to the command instead of the file. */
const nodeFlag = / --(cluster|course) (?:'[^']*'|\\'|[^\s'])+/g;

export function replayCommands(
  { id, manifest, directory = '.' }: SubmissionRecord,
  { cluster, out = '.' }: { readonly cluster: GradingCluster; readonly out?: string | undefined },
  service?: ServiceApi,
): ReplayCommands {
  const course = 'problem' in manifest ? undefined : manifest.course;
  const own = service === undefined || course === undefined ? undefined : join('..', serviceFolders[service]);
  const folder = shellWord(join(directory, course ?? '', own ?? ''));
  const place = course === undefined || own !== undefined ? folder : `--course ${folder}`;
  const reproducers: Record<string, string> = {};
  const of = (flags: string): string => {
    const tests = flags.replaceAll(nodeFlag, '');
    const given = (flags.match(nodeFlag) ?? []).join('');
    const file = join('submissions', id, 'reproducers', `${tests.match(/\w+(?:\.\d)?/g)?.join('-')}.json`);
    reproducers[file] = tests;
    const usual = cluster === 'docker' && own === undefined && !given.includes(' --cluster ');
    const node = `${given.includes(' --course ') ? '' : ` ${place}`}${given}${usual ? ' --cluster docker' : ''}`;
    return `${replayCommand(join(out, file))}${node}`;
  };
  const first = own === undefined ? '--stage api --keep-going' : '--keep-going';
  return { of, start: () => ('problem' in manifest ? undefined : of(first)), reproducers };
}

/** Returns the command that looks for the node of a submission in which none was found. */
export function listCommand({ manifest, directory = '.' }: SubmissionRecord): string | undefined {
  return 'problem' in manifest ? `${labCommand} grade ${shellWord(directory)} --single --list` : undefined;
}

/** The journal has the command for a run's folder, because it is chosen before the run has a verdict. */
function ofFailedRun(command: string | undefined): string | undefined {
  return command?.includes(' replay ') === true && !/\.json'?$/.test(command)
    ? `${command}/${savedTestFile}`
    : command;
}

export function withReplays(
  item: ItemGrade,
  commands: ReplayCommands,
): ItemGrade & { readonly replay?: string | undefined } {
  const { status } = item;
  const { replay: own, replayFlags: flags } = ('first' in status ? status.first : undefined) ?? {};
  const ofFirst = ofFailedRun(own) ?? (flags && commands.of(flags));
  if (status.state !== 'lost') return ofFirst === undefined ? item : { ...item, replay: ofFirst };
  const commandFor = ({ seed, replay }: ItemEvidence, { replayFlags }: ItemFinding): string | undefined => {
    if (replayFlags !== undefined) return commands.of(replayFlags);
    if (seed !== undefined) return ofFailedRun(replay);
    return commands.start();
  };
  const shown = status.shown.map((evidence) => ({
    ...evidence,
    replay: ofFailedRun(evidence.replay),
    findings: evidence.findings.map((finding) => ({
      ...finding,
      replay: ofFailedRun(finding.replay) ?? commandFor(evidence, finding),
    })),
  }));
  return {
    ...item,
    status: { ...status, shown },
    replay: ofFirst ?? commands.start(),
  };
}

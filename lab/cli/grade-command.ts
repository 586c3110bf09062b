import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { Option, type Command } from 'commander';
import { parseArgsStringToArgv } from 'string-argv';
import { defaultRubric, readRubric } from '../grade/rubric/read-rubric.ts';
import { rubricPoints } from '../grade/rubric/rubric.ts';
import { isComplete, summaryLines } from '../grade/outputs/summary.ts';
import type { Grade } from '../grade/score/grade.ts';
import type { SlurmOptions } from '../grade/slurm/grade-with-slurm.ts';
import { classListing } from '../grade/submission/class-listing.ts';
import { readClass } from '../grade/submission/find-submissions.ts';
import { shareNamed, type Share } from '../grade/submission/share.ts';
import { labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { interruptSignal } from './interrupt.ts';
import { numberOption } from './option-values.ts';
import { say } from './say.ts';

interface GradeCommandOptions {
  readonly rubric: string;
  readonly out: string;
  readonly cluster: 'process' | 'docker';
  /** True if the lab chooses the number of jobs. */
  readonly slurm?: number | true;
  readonly slurmOptions?: string;
  readonly jobs?: number;
  readonly queue?: string;
  readonly share?: Share;
  readonly regrade: boolean;
  readonly single?: true;
  readonly list?: true;
}

/** A run keeps about two thirds of a core busy (docs/grading-machines.md). */
const defaultJobs = 2;
/** Behind a queue: a submission that nobody has time for yet costs nothing but its packed folder. */
const defaultQueued = 64;
/** Beyond this many, jobs take turns on most clusters, and each calibrates itself first. */
const defaultSlurmJobsMax = 32;
/** Before a grading, of the entries that are passed over for one reason. */
const listedNamesMax = 20;
const undecidedExitCode = 3;
const interruptedExitCode = 4;

export function defineGrade(command: Command, finish: (exitCode: number) => void): void {
  command
    .argument('<submissions>', 'the class as it was downloaded: a folder or an archive (docs/submissions.md)')
    .option('--list', "show what would be taken as each student's submission, and grade nothing")
    .addOption(
      new Option('--single', "the folder is one student's submission, as in an autograder").conflicts([
        'slurm',
        'share',
      ]),
    )
    .addOption(new Option('--rubric <file>', 'what earns points').default(defaultRubric, "the lab's own"))
    .option('--out <directory>', 'where grades are kept; the same again goes on where it stopped', 'grades')
    .option(
      '--regrade',
      'also run the test cases that the lab has gained since this class was first graded',
      false,
    )
    .addOption(
      numberOption(
        '-j, --jobs <count>',
        `submissions that are graded at the same time (default: ${defaultJobs}, or ${defaultQueued} with --queue)`,
        [1, 1_000],
      ),
    )
    .addOption(
      new Option(
        '--queue <url>',
        'let the workers at this Redis server do the work, as in redis://host:6379',
      ).conflicts('slurm'),
    )
    .option('--share <part/whole>', 'grade only a part of the class, as in 2/8; merge joins them', shareNamed)
    .addOption(
      new Option('--cluster <kind>', 'where nodes run that can run in both')
        .choices(['process', 'docker'])
        .default('process'),
    )
    .addOption(
      numberOption(
        '--slurm [jobs]',
        `the number of Slurm jobs, each of which grades a share (default: by the size of the class, at most ${defaultSlurmJobsMax})`,
        [1, 1_000],
      ).conflicts(['queue', 'share']),
    )
    .addOption(
      new Option(
        '--slurm-options <options>',
        "sbatch's own, as in '--partition=teach --time=2:00:00'",
      ).implies({ slurm: true }),
    )
    .action(async (directory: string, options: GradeCommandOptions) =>
      finish(await (options.list ? listSubmissions : gradeClass)(directory, options)),
    );
  addMergeCommand(command, finish);
}

/** Writes nothing into --out. Returns the exit code: 0 if the lab can read every submission. */
async function listSubmissions(directory: string, options: GradeCommandOptions): Promise<number> {
  await using staging = await mkdtempDisposable(join(tmpdir(), 'raft-lab-list-'));
  const found = await readClass(directory, { ...options, staging: staging.path });
  process.stdout.write(`${classListing(found).join('\n')}\n`);
  const isReadable = found.submissions.every(({ manifest }) => !('cause' in manifest));
  return isReadable ? 0 : undecidedExitCode;
}

async function gradeClass(directory: string, options: GradeCommandOptions): Promise<number> {
  const rubric = await readRubric(options.rubric);
  const found = await readClass(directory, options);
  const { submissions } = found;
  for (const line of classListing(found, listedNamesMax)) say(line);
  const jobs = options.jobs ?? (options.queue === undefined ? defaultJobs : defaultQueued);
  const workers = Math.min(jobs, submissions.length);
  say(
    `${rubric.title}: ${rubricPoints(rubric)} points, ${submissions.length} submissions, ${workers} at a time${options.slurm === undefined ? '' : ' in each job'}, into ${options.out}`,
  );
  if (submissions.length === 0) say('This share has no submissions: the class has fewer than shares.');
  using interrupt = interruptSignal();
  const { out, queue, cluster, slurm, regrade } = options;
  const { signal } = interrupt;
  // The grader takes its time to load, and no other command needs it.
  const { grade } = await import('../grade/grade.ts');
  const { gradeWithSlurm } = await import('../grade/slurm/grade-with-slurm.ts');
  const grades =
    slurm === undefined
      ? await grade({ submissions, rubric, out, workers, queue, cluster, regrade, signal, say })
      : await gradeWithSlurm({
          ...{ gradedClass: { submissions, rubric, cluster }, out, regrade, signal, say },
          ...slurmJobs(options, directory, submissions.length, workers),
        });
  if (signal.aborted) {
    say(`Interrupted. The same command goes on from here; the grades so far are in ${options.out}.`);
    return interruptedExitCode;
  }
  return tellGrades(grades, options.out);
}

/**
 * The number of jobs for a class, the command that each of them runs, and the options of sbatch.
 * @param workers submissions that a job grades at the same time
 */
function slurmJobs(
  { rubric, out, cluster, slurm, slurmOptions: given = '' }: GradeCommandOptions,
  directory: string,
  submissions: number,
  workers: number,
): Pick<SlurmOptions, 'jobs' | 'command' | 'options'> {
  if (!relative(resolve(directory), resolve(out)).startsWith('..'))
    throw usage(
      `${out} lies in ${directory}, where a job would take it for a submission. Name another --out.`,
    );
  const lab = [process.execPath, ...process.execArgv, process.argv[1] ?? ''];
  const same = ['--rubric', resolve(rubric), '--cluster', cluster, '--jobs', String(workers)];
  const words = [...lab, 'grade', resolve(directory), ...same].map(shellWord).join(' ');
  return {
    jobs: typeof slurm === 'number' ? slurm : Math.min(Math.ceil(submissions / workers), defaultSlurmJobsMax),
    command: (share, shareOut) => `${words} --share ${share} --out ${shareOut}`,
    options: ['--cpus-per-task', String(workers), ...parseArgsStringToArgv(given)],
  };
}

function addMergeCommand(grade: Command, finish: (exitCode: number) => void): void {
  grade
    // Without this, grade itself would take merge's --out.
    .enablePositionalOptions()
    .helpCommand(false)
    .command('merge')
    .description('join folders that grade has written, each for a share, into one class')
    .showHelpAfterError(
      `(see ${labCommand} grade merge --help; to grade a class in a folder named merge, write ./merge)`,
    )
    .argument('<folders...>', 'the --out of each share')
    .option('--out <directory>', 'where the class is kept; a class that is there goes on', 'grades')
    .action(async (folders: [string, ...string[]], { out }: { readonly out: string }) => {
      const { merge } = await import('../grade/merge/merge.ts');
      finish(tellGrades(await merge(folders, out, say), out));
    });
}

/** Prints a line for each submission. Returns the exit code: 0 if every point is decided. */
function tellGrades(grades: readonly Grade[], out: string): number {
  const summary = summaryLines(grades).flatMap((line, at) => [
    line,
    ...(grades[at]?.selection ?? []).map((note) => `    ${note}`),
  ]);
  const lines = [...summary, '', `The class: ${join(out, 'index.html')}`];
  process.stdout.write(`${lines.join('\n')}\n`);
  return grades.every(isComplete) ? 0 : undecidedExitCode;
}

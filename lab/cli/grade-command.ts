import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { Option, type Command } from 'commander';
import { countOf } from '../support/count-of.ts';
import { checkSkeleton } from '../teach/raftgo/go-test/check-skeleton.ts';
import { classWaivers, gradedSoFar, requireSameLab } from '../teach/grade/class-rubric.ts';
import { otherVersionIn, recordedGrades, requireSameClass } from '../teach/grade/class-version.ts';
import { showGrades } from '../teach/grade/show-grades.ts';
import { readClass } from '../teach/grade/submission/find-submissions.ts';
import { describeVersion } from '../teach/grade/work/journal-lines.ts';
import { describeClocks } from '../teach/grade/outputs/describe-clock.ts';
import { isFinal, publish } from '../teach/grade/outputs/published-grade.ts';
import { summaryLines } from '../teach/grade/outputs/summary.ts';
import { readOverrides, requireSafePlace, scoresOfRubric } from '../teach/grade/review/read-overrides.ts';
import type { ReviewedGrade } from '../teach/grade/review/reviewed-grade.ts';
import { chosenRubric } from '../teach/grade/rubric/chosen-rubric.ts';
import { courseRubric } from '../teach/grade/rubric/read-rubric.ts';
import { rubricPoints, waiversOf } from '../teach/grade/rubric/rubric.ts';
import { classListing } from '../teach/grade/submission/class-listing.ts';
import { parseShare, type Share } from '../teach/grade/submission/share.ts';
import { isCourse } from '../teach/grade/submission/submission.ts';
import { clocks, type GradingClock } from '../teach/grade/work/task.ts';
import { labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { inconclusiveExitCode } from './exit-codes.ts';
import { defaultSlurmJobsMax, slurmJobs, type SlurmCommandOptions } from './grade-slurm.ts';
import { defaultJobs, runWorker, workerNameOption, type WorkerOptions } from './grade-worker.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { numberOption } from './option-values.ts';
import { addSandboxOptions, sandboxFlags, sandboxSettingsOf } from './sandbox-options.ts';

interface GradeCommandOptions extends WorkerOptions, SlurmCommandOptions {
  readonly worker?: true;
  readonly clock?: GradingClock;
  readonly share?: Share;
  readonly overrides?: string;
  readonly regrade: boolean;
  readonly single?: true;
  readonly list?: true;
}

/**
 * The default number of submissions graded in parallel with `--queue`. The number can be high, because a
 * waiting submission costs only the memory for its archive in Redis.
 */
const defaultQueued = 64;
/** Maximum number of ignored files that are listed per reason before grading starts. */
const listedNamesMax = 20;
const interruptedExitCode = 4;
/** The options that describe a class. A worker gets them from the grader, with each job. */
const classOptions = [
  'list',
  'single',
  'rubric',
  'step',
  'waive',
  'part',
  'skeleton',
  'out',
  'overrides',
  'regrade',
  'share',
  'cluster',
  'clock',
  'slurm',
  'slurmOptions',
];

export function defineGrade(command: Command, finish: (exitCode: number) => void): void {
  command
    .argument(
      '[submissions]',
      'the class as it was downloaded: a folder or an archive (docs/reference/grading.md)',
    )
    .option('--list', "list the files selected as each student's submission, without grading")
    .addOption(
      new Option('--single', "the folder is one student's submission, as in an autograder").conflicts([
        'slurm',
        'share',
      ]),
    )
    .addOption(
      new Option('--step <steps>', 'grade these labs or steps of the tutorial, such as 2 or 1,2.1').conflicts(
        ['rubric', 'part', 'skeleton'],
      ),
    )
    .option(
      '--waive <names>',
      'with --step: do not require these recommendations, or "none" (default: as before in --out)',
    )
    .option('--part <parts>', 'grade these parts of the rubric, such as reads or 3a,3b')
    .option(
      '--skeleton <directory>',
      "your copy of the course's repository, whose tests then earn the points",
    )
    .option(
      '--rubric <file>',
      'the rubric file, minimal for a node without optional features, or kvraft or kvraft1 for the key-value lab (default: a built-in rubric)',
    )
    .option('--out <directory>', 'output folder; reuse it to resume grading', 'grades')
    .addOption(overridesOption())
    .option('--regrade', 'adopt this version of the lab for the class, and run its tests again', false)
    .addOption(
      numberOption(
        '-j, --jobs <count>',
        `number of submissions graded in parallel (default: ${defaultJobs}, or ${defaultQueued} when distributing with --queue)`,
        [1, 1_000],
      ),
    )
    .addOption(
      new Option(
        '--queue <url>',
        'distribute the jobs to workers through this Redis server, such as redis://host:6379',
      ).conflicts('slurm'),
    )
    .addOption(
      new Option('--worker', 'be a worker: run jobs from --queue until stopped').conflicts(classOptions),
    )
    .addOption(workerNameOption())
    .option(
      '--share <part/whole>',
      'grade one share of the class, such as 2/8; merge combines the shares',
      parseShare,
    )
    .addOption(
      new Option('--cluster <kind>', 'the cluster for submissions that support both')
        .choices(['process', 'docker'])
        .default('process'),
    )
    .addOption(
      new Option(
        '--clock <kind>',
        'the time in which raft.go files and starters run (default: as before in --out, or else virtual)',
      ).choices(clocks),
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
        "extra options for sbatch, such as '--partition=teach --time=2:00:00'",
      ).implies({ slurm: true }),
    )
    .action(async (directory: string | undefined, options: GradeCommandOptions) => {
      if (options.worker) {
        if (directory !== undefined)
          throw usage(`A worker gets its submissions from the queue. Remove ${directory}, or --worker.`);
        return runWorker(options);
      }
      if (command.getOptionValueSource('name') === 'cli')
        throw usage('--name names a worker. Add --worker, or remove --name.');
      const [forWorkers] = options.queue === undefined ? [] : sandboxFlags(options);
      if (forWorkers !== undefined)
        throw usage(`With --queue, the workers run the submissions. Give ${forWorkers} to them instead.`);
      if (directory === undefined) return command.error("error: missing required argument 'submissions'");
      finish(await (options.list ? listSubmissions : gradeClass)(directory, options));
    });
  addSandboxOptions(command);
  addMergeCommand(command, finish);
}

function overridesOption(): Option {
  return new Option('--overrides <file>', 'override points and settle reviews (docs/teach/disputes.md)');
}

/** Lists the submissions without writing to `--out`. Returns exit code 0 unless one is unreadable or in doubt. */
async function listSubmissions(directory: string, options: GradeCommandOptions): Promise<number> {
  await using staging = await mkdtempDisposable(join(tmpdir(), 'raft-lab-list-'));
  const found = await readClass(directory, { ...options, staging: staging.path });
  process.stdout.write(`${classListing(found).join('\n')}\n`);
  const isClear = found.submissions.every(
    ({ manifest, doubt }) => !('cause' in manifest) && doubt === undefined,
  );
  return isClear ? 0 : inconclusiveExitCode;
}

async function gradeClass(directory: string, options: GradeCommandOptions): Promise<number> {
  const { out, queue, cluster, clock, slurm } = options;
  const waive = await classWaivers(options, out);
  const notices: string[] = [];
  const { rubric, skeleton } = await chosenRubric({ ...options, waive }, (notice) => notices.push(notice));
  const found = await readClass(directory, options);
  const { submissions } = found;
  if (options.skeleton !== undefined)
    await requireSafePlace('The skeleton', options.skeleton, { ...found, out });
  await requireSameLab(rubric, out);
  const waived = waiversOf(rubric);
  if (waived.length > 0) logLine(`Waived for the whole class: ${waived.join(', ')}`);
  const other = await otherVersionIn(out);
  if (other !== undefined && !options.regrade) {
    const recorded = await recordedGrades(out, { rubric, cluster });
    requireSameClass(recorded, { rubric, cluster, submissions }, out);
    return printGrades(
      await showGrades(recorded, { ...found, out, logLine, overridesFile: options.overrides }),
      out,
    );
  }
  if (other !== undefined)
    logLine(`${out} was graded by ${describeVersion(other.lab)}. All tests now run again with this one.`);
  const overrides =
    options.overrides === undefined
      ? undefined
      : await readOverrides(options.overrides, { ...found, scoresOf: scoresOfRubric(rubric), out });
  for (const line of [...notices, ...classListing(found, listedNamesMax)]) logLine(line);
  const jobs = options.jobs ?? (options.queue === undefined ? defaultJobs : defaultQueued);
  const workers = Math.min(jobs, submissions.length);
  logLine(
    `${rubric.title}: ${rubricPoints(rubric)} points, ${countOf(submissions.length, 'submission')}, ${workers} at a time${options.slurm === undefined ? '' : ' in each job'}, into ${options.out}`,
  );
  if ((options.rubric ?? options.part ?? skeleton) === undefined && submissions.some(isCourse))
    logLine(
      `This rubric is for the lab's tutorial. For MIT's course or TinyKV, add --skeleton with your copy of the course, or --rubric ${relative('.', courseRubric)}.`,
    );
  if (submissions.length === 0)
    logLine(
      'This share of the grading is empty: the submissions were split into more shares than there are submissions.',
    );
  using interrupt = interruptSignal();
  const { signal } = interrupt;
  // A class that was started with this skeleton can go on.
  if (options.skeleton !== undefined && (await gradedSoFar(out)).outline?.rubric.skeleton !== rubric.skeleton)
    await checkSkeleton(options.skeleton, rubric.service, signal);
  // Loaded lazily, because the grader is slow to load and `--list` does not need it.
  const { grade } = await import('../teach/grade/grade.ts');
  const { gradeWithSlurm } = await import('../teach/grade/slurm/grade-with-slurm.ts');
  const grades =
    slurm === undefined
      ? await grade({
          submissions,
          rubric,
          skeleton,
          out,
          workers,
          queue,
          sandbox: sandboxSettingsOf(options, [
            directory,
            out,
            options.skeleton,
            options.rubric,
            options.overrides,
          ]),
          cluster,
          clock,
          overrides,
          signal,
          logLine,
        })
      : await gradeWithSlurm({
          gradedClass: { submissions, rubric, cluster, clock },
          out,
          overrides,
          signal,
          logLine,
          ...slurmJobs({ ...options, waive }, directory, submissions.length, workers),
        });
  if (signal.aborted) {
    logLine(`Interrupted. Run the same command to resume. The grades so far are in ${options.out}.`);
    return interruptedExitCode;
  }
  return printGrades(grades, options.out);
}

function addMergeCommand(grade: Command, finish: (exitCode: number) => void): void {
  grade
    .helpCommand(false)
    .command('merge')
    .description('combine the output folders of several shares into one class')
    .showHelpAfterError(
      `(see ${labCommand} grade merge --help; to grade a class in a folder named merge, write ./merge)`,
    )
    .argument('<folders...>', 'the --out of each share')
    .option('--out <directory>', 'output folder; grades that it already has are kept', 'grades')
    .addOption(overridesOption())
    .action(async (folders: [string, ...string[]]) => {
      // `grade` has flags of the same names, and parses them first.
      const { out, overrides } = grade.opts<GradeCommandOptions>();
      const { merge } = await import('../teach/grade/merge/merge.ts');
      finish(printGrades(await merge(folders, out, logLine, overrides), out));
    });
}

/** Prints a line for each submission. Returns exit code 0 if each has a score. */
function printGrades(grades: readonly ReviewedGrade[], out: string): number {
  const lines = [
    ...summaryLines(grades),
    '',
    ...describeClocks(grades),
    `Class report: ${join(out, 'index.html')}`,
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
  return grades.every((grade) => isFinal(publish(grade).score)) ? 0 : inconclusiveExitCode;
}

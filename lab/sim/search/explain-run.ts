/** Shrinks and explains the failure of one simulated run, and stores the run like that of a real cluster. */
import { join } from 'node:path';
import { commandFor, describeNode, unrecordedArguments } from '../../cluster/node-spec.ts';
import { shrinkNotes, shrinkPlan } from '../../conformance/shrink/shrink-plan.ts';
import { withoutComments } from '../../raftgo/go-source.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { SearchInfo } from '../../results/report/search-info.ts';
import { testedNode } from '../../results/run-store/node-record.ts';
import { createRunDirectory } from '../../results/run-store/run-directory.ts';
import type { UnjudgedInfo } from '../../results/run-store/stored-run.ts';
import { flag, labCommand, replayCommand } from '../../support/lab-command.ts';
import { LabError } from '../../support/lab-error.ts';
import { changedNode } from '../changed-node.ts';
import { requireWithinLimits } from '../raftgo/guest-errors.ts';
import type { BuiltCourse } from '../raftgo/build-for-simulator.ts';
import { reliableConditions } from '../raftgo/reliable-conditions.ts';
import { storeCourseRun } from '../raftgo/store-course-run.ts';
import { generateSimRun, simDefaults } from '../sim-plan.ts';
import { requireSameRun, sourceOf, type SourceOptions } from './failure-source.ts';
import { simulatePlan, type SeedResult, type SimulatedRun, type SimulateOptions } from './search-seed.ts';
import { isReference, programOf, specOf, type Reference, type SearchSubject } from './subject.ts';
import { recordOf } from './subject-record.ts';

export interface ExplainRunOptions
  extends SourceOptions, Pick<SimulateOptions, 'ignoredRules' | 'expected' | 'invariants'> {
  readonly stalls: boolean;
  /** Whether the run has the conditions of grading, instead of those of its seed. It then has no stalls. */
  readonly reliable?: boolean;
  /** Set for a plan that the user gave, whose faults all stay. */
  readonly keepsPlan?: boolean;
  /** The folder in which the run's directory is created. */
  readonly out: string;
  readonly notes?: readonly string[];
  readonly search?: SearchInfo;
  /** The run of the plan, if the caller has it already. */
  readonly whole?: SimulatedRun;
  /** The result that the search got for the same plan. */
  readonly first?: Pick<SeedResult, 'verdict' | 'digest'>;
}

/** A run of course code takes several times longer than one of the reference node. */
const shrinkRunsMax = { course: 50, reference: 100 };

export async function explainRun(
  subject: SearchSubject,
  plan: Plan,
  options: ExplainRunOptions,
): Promise<{ readonly run: SimulatedRun; readonly info: UnjudgedInfo }> {
  const {
    stalls,
    reliable,
    invariants = false,
    out,
    search,
    expected,
    ignoredRules = [],
    notes = [],
  } = options;
  const whole = options.whole ?? (await runWhole(subject, plan, options));
  const run = await shrunk(subject, whole, options);
  const spec = specOf(subject);
  const record = recordOf(subject, {
    stalls,
    ...(reliable === true && { reliable }),
    ...(invariants && { invariants }),
    ...(ignoredRules.length > 0 && { ignoredRules }),
  });
  const name = invariants ? 'sim' : `sim-${spec.program.kind}`;
  const { runId, path } = await createRunDirectory(out, name, run.plan, record);
  await storeCourseRun(path, run);
  const directory = join(out, runId);
  const flags = [...unrecordedArguments(spec), ...flag('--expected-failures', expected?.file)];
  return {
    run,
    info: {
      runId,
      cluster: 'sim',
      node: testedNode(record),
      tested: describeNode(spec),
      replay: [replayCommand(directory), ...flags].join(' '),
      source: isReference(subject)
        ? undefined
        : await sourceOf(subject.program, run, settingsOf(run.plan, options), options),
      search,
      directory,
      durationsMs: { start: 0, run: Math.round(run.virtualSeconds * 1_000) },
      command: labCommand,
      notes: [...notes, ...('choice' in subject ? notesOn(subject, run) : []), ...shrinkNotes(whole, run)],
      ...(invariants && isReference(subject) && invariantRunInfo(subject, run)),
    },
  };
}

function invariantRunInfo(
  subject: Reference,
  { plan, digest }: SimulatedRun,
): Pick<UnjudgedInfo, 'node' | 'notes' | 'playground'> {
  const name = changedNode(subject)?.name;
  const { seed } = plan;
  // The playground has no variants, and only the default plan of each seed.
  const isInPlayground =
    subject.variant === undefined &&
    JSON.stringify(plan) === JSON.stringify(generateSimRun({ ...simDefaults, seed }).plan);
  return {
    node: name === undefined ? 'reference-core' : `reference-core (${name})`,
    notes: [`Simulated in virtual time. The digest of all events is ${digest}.`],
    ...(isInPlayground && {
      playground: [labCommand, 'playground', ...flag('--mutant', name), `--seed ${seed}`].join(' '),
    }),
  };
}

function settingsOf(
  plan: Plan,
  { stalls, reliable, invariants, ignoredRules, expected }: ExplainRunOptions,
): SimulateOptions {
  const conditions = reliable === true ? reliableConditions : undefined;
  return { plan, conditions, stalls: stalls ? 'all' : 'none', invariants, ignoredRules, expected };
}

async function runWhole(
  subject: SearchSubject,
  plan: Plan,
  options: ExplainRunOptions,
): Promise<SimulatedRun> {
  const { first } = options;
  // A failure that the search has found is reported even after Ctrl-C.
  const signal = first?.verdict === 'fail' ? undefined : options.signal;
  const run = await simulatePlan(programOf(subject), { ...settingsOf(plan, options), signal });
  if (signal?.aborted === true)
    throw new LabError('interrupted', `interrupted while simulating seed ${plan.seed}`);
  if (!isReference(subject)) requireWithinLimits(subject.program, run.limit);
  if (first?.verdict === 'fail')
    await requireSameRun(programOf(subject), run, first.digest, settingsOf(plan, options));
  return run;
}

async function shrunk(
  subject: SearchSubject,
  run: SimulatedRun,
  options: ExplainRunOptions,
): Promise<SimulatedRun> {
  const { shrink, keepsPlan, signal, onProgress } = options;
  if (!shrink || keepsPlan === true || run.judgement.verdict !== 'fail') return run;
  onProgress?.(`Seed ${run.plan.seed} failed. Searching for the faults that it needs; Ctrl-C skips this.`);
  const runsMax = shrinkRunsMax[isReference(subject) ? 'reference' : 'course'];
  const runPlan = (plan: Plan): Promise<SimulatedRun> =>
    simulatePlan(programOf(subject), { ...settingsOf(plan, options), signal });
  return shrinkPlan(run, runPlan, { signal, runsMax });
}

/** The faults that never restart a node. */
const faultsWithoutRestart = 'partition,pause';

/** Matches a call that saves, also of a method that the student has added to the Persister. */
const saveCall = /\.\w*Save\w*\(|\bpersister\.(?!Read|Copy|\w*Size)\w+\(/;

function notesOn(course: BuiltCourse, { judgement }: SimulatedRun): string[] {
  const { program, folder } = course;
  const neverSaves =
    folder.skeleton === 'mit' &&
    !folder.files.some(
      ({ path, text }) => !/(?:config|_test)\.go$/.test(path) && saveCall.test(withoutComments(text)),
    );
  const hasRestart = [...judgement.facts.lives.values()].some(({ length }) => length > 1);
  return [
    ...(neverSaves && hasRestart && judgement.verdict === 'fail'
      ? [
          `Your code never saves its state (part 3C), so a restarted node forgets it. To test without restarts: ${commandFor('test', specOf(course), '--nemesis', faultsWithoutRestart)}`,
        ]
      : []),
    ...(program.isPrintSafe
      ? []
      : ['With this version of Go, adding a print statement can change the run of a seed.']),
  ];
}

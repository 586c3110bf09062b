/** A student's raft.go in virtual time, as WebAssembly. */
import { commandFor, type NodeSpec } from '../../../cluster/node-spec.ts';
import { kindsWhere } from '../../../scenario/fault-traits.ts';
import { simulatedLimits, type PlanLimits } from '../../../formats/plan/generate/plan-shape.ts';
import type { CourseFolder } from '../../raftgo/course-folder.ts';
import { withoutComments } from '../../raftgo/go-source.ts';
import { describeMapping, mappingIn } from '../../raftgo/mapping.ts';
import type { FieldMap } from '../../raftgo/overlay.ts';
import { simulateScenario } from '../../../sim/cluster/separate-clocks.ts';
import type { JudgedProgramRun } from '../../../explain/marks/identify-failure.ts';
import { locateCaseFailure } from './locate-case.ts';
import { goNodes } from '../program/program-cluster.ts';
import { programCases } from './program-cases.ts';
import type { GoProgram } from '../go/go-program.ts';
import type { Simulator } from '../../../sim/simulator/simulator.ts';
import { traceableRun } from './traceable-run.ts';

export const coursePlanLimits = {
  ...simulatedLimits,
  // Every plan has quiet phases anyway.
  kinds: kindsWhere(({ simulation }) => simulation !== 'none').filter((kind) => kind !== 'quiet'),
  duplicates: false,
  // The course has no cluster of even size, so a wrong quorum of four is harmless there.
  sizes: [3, 3, 3, 5, 5],
  // A student's timeouts are in the code. These only set the durations of the faults.
  times: { heartbeatMs: 100, electionMs: [300, 600] },
  // The course's tests allow this long for an agreement.
  recoverWithinMs: 10_000,
} satisfies PlanLimits;

interface Origin {
  readonly spec: NodeSpec;
  readonly folder: CourseFolder;
  readonly fieldMap?: FieldMap;
}

/** @param origin where the code comes from, for the advice in a report */
export function goSimulator(program: GoProgram, origin?: Origin): Simulator {
  const { isPrintSafe, blocks } = program;
  const notesOn = (run: JudgedProgramRun): string[] => [
    ...(origin === undefined ? [] : unsavedStateNotes(origin, run)),
    ...(isPrintSafe
      ? []
      : ['With this version of Go, adding a print statement can change the run of a seed.']),
  ];
  const mapping = mappingIn(program.traits);
  return {
    program,
    unmapped: mapping.fatal.length > 0 ? describeMapping(mapping, origin?.fieldMap ?? {}) : undefined,
    blocks,
    sources: program.sources,
    stallable: { planLimits: coursePlanLimits, run: (request) => traceableRun(program, request) },
    replacesCluster: true,
    toolchain: toolchainOf(program),
    shrinkRunsMax: 50,
    shrinkWorkMax: 1e10,
    planLimits: () => coursePlanLimits,
    run: (request) => traceableRun(program, request, notesOn),
    runClocked: (...run) => simulateScenario(goNodes(program, 'none'), ...run),
    openCases: ({ signal }) => programCases(program, signal, locateCaseFailure),
  };
}

/** The edits of Go's runtime change the runs, as another version of Go does. */
export function toolchainOf({ goVersion, isPrintSafe }: GoProgram): string {
  return `${goVersion}${isPrintSafe ? '' : ' (unedited runtime)'}`;
}

/** The faults that never restart a node. */
const faultsWithoutRestart = 'partition,pause';

/** Matches a call that saves, also of a method that the student has added to the Persister. */
const saveCall = /\.\w*Save\w*\(|\bpersister\.(?!Read|Copy|\w*Size)\w+\(/;

function unsavedStateNotes({ spec, folder }: Origin, { judgement }: JudgedProgramRun): string[] {
  const neverSaves =
    folder.skeleton === 'mit' &&
    !folder.files.some(
      ({ path, text }) => !/(?:config|_test)\.go$/.test(path) && saveCall.test(withoutComments(text)),
    );
  const hasRestart = [...judgement.facts.lives.values()].some(({ length }) => length > 1);
  if (!neverSaves || !hasRestart || judgement.verdict !== 'fail') return [];
  return [
    `Your code never saves its state (part 3C), so a restarted node forgets it. To test without restarts: ${commandFor('test', spec, '--nemesis', faultsWithoutRestart)}`,
  ];
}

/**
 * Decides how far grading trusts virtual time. A raft.go runs as WebAssembly, which can reach nothing outside the
 * simulator. A starter runs in the sandbox, and only inside the lab's plumbing: other plumbing may make the
 * simulated node differ from the real one.
 */
import { join } from 'node:path';
import type { BuiltNode } from '../../../hosts/choose-cluster.ts';
import type { StarterProject } from '../../sources/plumbing.ts';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { loadSandboxedGuest } from '../../sim/guest/sandboxed-guest.ts';
import { exitsEarly, requireDeterministic } from '../../sim/simulator/examine-guest.ts';
import { requireNoForbiddenCall } from '../../sim/program/guest-errors.ts';
import { goSimulator } from '../../sim/simulator/go-simulator.ts';
import { guestSimulator } from '../../sim/simulator/guest-simulator.ts';
import { referenceSimulator } from '../../../sim/simulator/reference-simulator.ts';
import type { Simulator } from '../../../sim/simulator/simulator.ts';
import type { LocalSimTestbed } from '../../../sim/stages/sim-testbed.ts';
import type { Skip } from '../../../support/check-outcome.ts';
import { LabError } from '../../../support/lab-error.ts';
import { isCourse, isLabNode } from '../submission/submission.ts';
import { loadModule } from './course-module.ts';
import type { Task } from './task.ts';
import type { SourceFile } from '../../../formats/source-location.ts';
import { testbedOf } from '../../../stages/testbed/testbed-of.ts';
import { localHost } from '../../../sim/stages/local-host.ts';

const noModule: Skip = {
  reason: 'the submission was rebuilt on a machine that cannot build it for WebAssembly',
  remedy: 'Grade it on one machine.',
};

export interface GradedTestbed extends LocalSimTestbed {
  /** Set if the task was meant for virtual time, but this worker cannot simulate the submission. */
  readonly whyRealTime: string | undefined;
  /** Whether `verify` prefers virtual time for the submission, even if this task does not use it. */
  readonly isVirtualInReplay: boolean;
}

/** @param cleanup receives what ends the submission's simulated processes */
export async function gradedTestbed(
  cleanup: AsyncDisposableStack,
  node: BuiltNode,
  task: Task,
  copy: string,
): Promise<GradedTestbed> {
  const { submission } = task;
  const { manifest } = submission;
  // The API checks also test the node's HTTP server.
  const simulator = task.kind === 'contract' ? undefined : await gradedSimulator(cleanup, node, task, copy);
  // The testbed gets no threads, because the other cores grade other submissions.
  const testbed = await testbedOf(
    node,
    simulator === undefined || 'reason' in simulator ? simulator : localHost(node, simulator),
  );
  return {
    ...testbed,
    canSkipProbe: 'steps' in manifest && manifest.steps === true,
    whyRealTime: simulator !== undefined && 'reason' in simulator ? simulator.reason : undefined,
    isVirtualInReplay: 'simulation' in manifest || isCourse(submission) || isLabNode(submission),
  };
}

async function gradedSimulator(
  cleanup: AsyncDisposableStack,
  { spec }: BuiltNode,
  { submission: { manifest }, simulation }: Task,
  copy: string,
): Promise<Simulator | Skip | undefined> {
  if (spec.program.kind === 'reference') return referenceSimulator(spec.program);
  if (simulation === undefined || 'problem' in manifest) return undefined;
  if (manifest.course === undefined)
    return (
      manifest.simulation &&
      guestSimulator(cleanup.use(await loadSandboxedGuest(copy, manifest.simulation)).program, {
        isStarter: true,
      })
    );
  const program = await loadModule(copy);
  if (program === undefined) return noModule;
  return goSimulator(program, {
    spec,
    folder: await readCourseFolder(join(copy, manifest.course), copy),
  });
}

/** Returns why a built starter must be graded in real time, or undefined if it need not. */
export async function whyStarterIsReal(
  { manifest, replaced }: StarterProject,
  helpers: readonly SourceFile[],
  copy: string,
): Promise<string | undefined> {
  try {
    await using guest = await loadSandboxedGuest(copy, manifest.simulation);
    requireNoForbiddenCall({ ...guest.program, sources: [...guest.program.sources, ...helpers] });
    if (replaced.length > 0 && (await exitsEarly(guest.program))) return "it crashes with the lab's plumbing";
    await requireDeterministic(guest.program);
    return undefined;
  } catch (error) {
    if (error instanceof LabError && error.code === 'usage') return notSimulable(error);
    throw error;
  }
}

export function notSimulable({ message }: LabError): string {
  return `the simulator cannot run it (${message.replace(/\.$/, '')})`;
}

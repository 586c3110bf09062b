/** Builds a node for all hosts that can run it. The simulator is imported lazily, because it is slow to load. */
import { commandFor, describeNode, type NodeSpec } from '../cluster/node-spec.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { buildNode } from './build-node.ts';
import { CannotSimulate, type NotSimulated } from '../teach/raftgo/not-simulated.ts';
import type { Simulator } from '../sim/simulator/simulator.ts';
import type { Skip } from '../support/check-outcome.ts';
import { usage } from '../support/lab-error.ts';
import type { Simulation } from '../sim/stages/simulated-run.ts';
import type { LocalTestbed, Testbed, TestedNode } from '../stages/testbed/testbed.ts';
import type * as guestLoader from '../teach/sim/guest/load-guest.ts';
import type * as guestSimulation from '../teach/sim/simulator/guest-simulator.ts';
import { isStarter } from '../teach/sources/starters.ts';
import { noSimulation, notSimulated, testbedOf, virtualTestbedOf } from '../stages/testbed/testbed-of.ts';
import { siblingModule } from '../support/sibling-module.ts';
import { threadPool } from '../sim/stages/thread-pool.ts';
import type { BuildOptions } from '../hosts/project/build-runnable.ts';

/** @throws LabError `usage` if the node does not build */
export async function buildTestbed(spec: NodeSpec, options: BuildOptions): Promise<LocalTestbed> {
  const building = buildNode(spec, options);
  const [node, simulator] = await Promise.allSettled([
    building,
    buildSimulator(spec, { signal: options.signal }, () => building),
  ]);
  if (node.status === 'rejected') throw node.reason;
  if (simulator.status === 'rejected') throw simulator.reason;
  if ('cause' in simulator.value)
    options.logLine?.(`The tests take minutes of real time, because ${simulator.value.reason}.`);
  return { ...(await testbedOf(node.value, simulator.value, openPool)), ...extrasOf(spec) };
}

/** For tests that never run in virtual time. It saves course code its second build. */
export async function buildRealTestbed(spec: NodeSpec, options: BuildOptions): Promise<LocalTestbed> {
  const virtual = notSimulated('the node was built only for real time');
  return { ...(await testbedOf(await buildNode(spec, options), virtual)), ...extrasOf(spec) };
}

/**
 * Builds only what the simulator needs, for a user who asks for virtual time.
 * @throws LabError if the node cannot be simulated
 */
export async function buildVirtualTestbed(
  spec: NodeSpec,
  options: BuildOptions,
  remedy = `To test it in real time: ${commandFor('test', spec)}`,
): Promise<Testbed & Simulation> {
  const { program } = spec;
  let building: Promise<BuiltNode> | undefined;
  const built = (): Promise<BuiltNode> => (building ??= buildNode(spec, options));
  const simulator = await buildSimulator(spec, options, built);
  if ('cause' in simulator && 'folder' in program) throw new CannotSimulate(program.folder, simulator);
  if ('reason' in simulator)
    throw usage(`${describeNode(spec)} cannot be simulated: ${simulator.reason}. ${remedy}`);
  if (simulator.forbiddenCall !== undefined) throw usage(simulator.forbiddenCall);
  const node: TestedNode = program.kind === 'project' ? await built() : { spec, program, kind: 'process' };
  return { ...(await virtualTestbedOf(node, simulator, openPool)), ...extrasOf(spec), simulator };
}

const openPool = threadPool(siblingModule(import.meta.url, 'search-worker'));

/** Translates the kind of a student's node into what the stages can do with it. */
function extrasOf(spec: NodeSpec): Pick<Testbed, 'canSkipProbe' | 'ownTests'> {
  const { program, env } = spec;
  if (program.kind !== 'course') return { canSkipProbe: isStarter(spec) };
  return {
    async ownTests(context, request, firstSeed) {
      const { requestedCourseTests } = await import('../teach/stages/course-tests-stage.ts');
      return requestedCourseTests({ course: program.folder, env }, context, request, { firstSeed });
    },
  };
}

async function buildSimulator(
  spec: NodeSpec,
  { signal, logLine }: BuildOptions,
  built: () => Promise<BuiltNode>,
): Promise<Simulator | NotSimulated | Skip> {
  const { program, env } = spec;
  // A project's manifest may name the reference node too.
  const started = program.kind === 'project' ? (await built()).program : program;
  if (started.kind === 'reference') {
    if (Object.keys(env).length > 0)
      return notSimulated('the simulated reference node has no environment variables');
    return (await import('../sim/simulator/reference-simulator.ts')).referenceSimulator(started);
  }
  if (program.kind === 'course') {
    const { buildForSimulator } = await import('../teach/sim/go/build-for-simulator.ts');
    const { goSimulator } = await import('../teach/sim/simulator/go-simulator.ts');
    const onProgress = (text: string): void => logLine?.(text, 'progress');
    const course = await buildForSimulator(
      { course: program.folder, hint: program.hint, env },
      { signal, onProgress },
    );
    return 'reason' in course
      ? course
      : goSimulator(course.program, { spec, folder: course.folder, fieldMap: course.fieldMap });
  }
  if (program.kind !== 'project' || program.manifest.simulation === undefined) return noSimulation;
  const [{ loadGuest }, { guestSimulator }] = await loadGuestModules();
  const guest = await loadGuest(await built());
  return guest === undefined
    ? notSimulated('a node in containers, or with an adapter, does not run in virtual time')
    : guestSimulator(guest.program, { isStarter: isStarter(spec) });
}

/** `verify --watch` calls this ahead of time. */
export function loadGuestModules(): Promise<[typeof guestLoader, typeof guestSimulation, unknown]> {
  return Promise.all([
    import('../teach/sim/guest/load-guest.ts'),
    import('../teach/sim/simulator/guest-simulator.ts'),
    import('../sim/stages/virtual-host.ts'),
  ]);
}

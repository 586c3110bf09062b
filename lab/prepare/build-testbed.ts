/** Builds a node for all hosts that can run it. */
import { commandFor, describeNode, isStarter, type NodeSpec } from '../cluster/node-spec.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import type { BuildOptions } from '../hosts/project/build-runnable.ts';
import type { Simulator } from '../sim/index.ts';
import { withoutSearch } from '../stages/testbed/host.ts';
import type { Simulate } from '../stages/testbed/node-kind.ts';
import { noSimulation, testbedOf } from '../stages/testbed/testbed-of.ts';
import type { LocalTestbed, Testbed, TestedNode } from '../stages/testbed/testbed.ts';
import { usage } from '../support/lab-error.ts';
import { buildNode } from './build-node.ts';
import { kindOf } from './node-kinds.ts';

/** @throws LabError `usage` if the node does not build */
export async function buildTestbed(spec: NodeSpec, options: BuildOptions): Promise<LocalTestbed<Simulator>> {
  const building = buildNode(spec, options);
  const [node, simulation] = await Promise.allSettled([
    building,
    simulate(spec, { signal: options.signal }, () => building),
  ]);
  if (node.status === 'rejected') throw node.reason;
  if (simulation.status === 'rejected') throw simulation.reason;
  const { value: hostOf } = simulation;
  if ('error' in hostOf) options.logLine?.(`The tests take minutes of real time, because ${hostOf.reason}.`);
  const virtual = 'reason' in hostOf ? { reason: hostOf.reason, remedy: hostOf.remedy } : hostOf(node.value);
  return { ...(await testbedOf(node.value, virtual)), canSkipProbe: isStarter(spec) };
}

/** For tests that never run in virtual time. It saves course code its second build. */
export async function buildRealTestbed(
  spec: NodeSpec,
  options: BuildOptions,
): Promise<LocalTestbed<Simulator>> {
  const virtual = withoutSearch('the node was built only for real time');
  return { ...(await testbedOf(await buildNode(spec, options), virtual)), canSkipProbe: isStarter(spec) };
}

/**
 * Builds only what the simulator needs, for a user who asks for virtual time.
 * @throws LabError if the node cannot be simulated
 */
export async function buildVirtualTestbed(
  spec: NodeSpec,
  options: BuildOptions,
  remedy = `To test it in real time: ${commandFor('test', spec)}`,
): Promise<Testbed<Simulator> & { readonly simulator: Simulator }> {
  const { program } = spec;
  let building: Promise<BuiltNode> | undefined;
  const built = (): Promise<BuiltNode> => (building ??= buildNode(spec, options));
  const hostOf = await simulate(spec, options, built);
  if ('reason' in hostOf)
    throw hostOf.error ?? usage(`${describeNode(spec)} cannot be simulated: ${hostOf.reason}. ${remedy}`);
  const node: TestedNode = program.kind === 'project' ? await built() : { spec, program, kind: 'process' };
  const virtual = hostOf(node);
  const { simulator } = virtual;
  if (simulator.forbiddenCall !== undefined) throw usage(simulator.forbiddenCall);
  const real = { reason: 'the node was built only for virtual time', remedy: 'Use verify.' };
  return { node, real, virtual, simulator, canSkipProbe: isStarter(spec) };
}

/** Builds what runs a scenario with separate clocks: the simulation if the node has one, and otherwise the real node. */
export async function buildClockedTestbed(
  spec: NodeSpec,
  options: BuildOptions & { readonly signal: AbortSignal },
): Promise<Testbed<Simulator>> {
  const { kind } = spec.program;
  const service =
    kind === 'course'
      ? await (await import('../teach/index.ts')).serviceTestbed(spec, options.signal)
      : undefined;
  if (service !== undefined) return service;
  if (spec.cluster !== 'auto') return buildRealTestbed(spec, options);
  return kind === 'course' || kind === 'reference'
    ? buildVirtualTestbed(spec, options)
    : buildTestbed(spec, options);
}

const simulate: Simulate<Simulator> = async (spec, options, built) => {
  const { program } = spec;
  // A project's manifest may name the reference node too.
  const started = program.kind === 'project' ? (await built()).program : program;
  const kind = kindOf(started.kind === 'reference' ? started : program);
  return kind === undefined ? noSimulation : kind.simulate(spec, options, built);
};

/**
 * Decides whether the nodes run as processes or in containers, based on the user's options and on what the
 * machine supports.
 */
import { parse } from 'node:path';
import { LabError, usage } from '../support/lab-error.ts';
import { whyNoLinux } from '../support/linux-facilities.ts';
import type { Adapter } from '../adapters/adapter.ts';
import { adapterFor } from '../adapters/load-adapter.ts';
import type { CreateCluster, NodeSource } from '../cluster/cluster.ts';
import { imageFor } from '../cluster/image-for.ts';
import type { NodeSpec, Program } from '../cluster/node-spec.ts';
import type { EngineCapacity } from './docker/engine-shortages.ts';
import { rootlessLoss } from './docker/security-options.ts';
import { createProcessCluster } from './process/process-cluster.ts';
import { withTypeScriptNode } from './process/typescript-command.ts';
import { referenceCommand, referenceNodeDirectory } from './reference-node.ts';
import { rememberSecretsOf } from '../cluster/node-secrets.ts';

/** A node that is ready to start, as `buildNode` returns it. */
export interface BuiltNode {
  /** The node as the user described it. */
  readonly spec: NodeSpec;
  /** The program of `spec`, or the one that its project was built into. */
  readonly program: Program;
  readonly kind: 'docker' | 'process';
  readonly create: CreateCluster;
  readonly source: NodeSource;
  /** A short name, usable in the name of a directory. */
  readonly name: string;
  /** Set if the containers run on a machine other than the lab's, such as the virtual one of a Mac. */
  readonly capacity?: EngineCapacity | undefined;
  /** Why the nodes run as processes, although containers were preferred. */
  readonly whyProcesses?: string | undefined;
  /** Why the lab cannot interpret the messages of a student's raft.go, and what to do. Unset if it can. */
  readonly unmapped?: string | undefined;
  /**
   * True for a student's raft.go, which saves its state only through the lab's `Persister`. That flushes every
   * write, so a power cut would lose no more data than a kill, and the lab can use a kill in its place.
   */
  readonly labSyncsWrites?: boolean | undefined;
}

export interface ClusterPreferences {
  /** Whether the reference node runs in containers if an engine is available. Processes start faster. */
  readonly prefersContainers?: boolean | undefined;
  /** Whether the node is a student's submission. It then runs in a sandbox, or on an engine that isolates nodes. */
  readonly isUntrusted?: boolean | undefined;
  /** Receives progress messages while images are prepared. */
  readonly logLine: (line: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/** A program that needs no build. */
export type Runnable = Exclude<Program, { kind: 'course' }>;
type Placement = Pick<BuiltNode, 'kind' | 'create' | 'source' | 'capacity' | 'whyProcesses'>;

/** Returns where the node runs: as a process, unless it has only an image or the user asked for containers. */
export function clusterKindOf({ program, cluster }: NodeSpec): BuiltNode['kind'] {
  if (cluster !== 'auto') return cluster;
  if (program.kind === 'compose') return 'docker';
  if ('image' in program && program.image !== undefined) return 'docker';
  if (program.kind !== 'project') return 'process';
  const { command, image, dockerfile } = program.manifest;
  return command === undefined && (image ?? dockerfile) !== undefined ? 'docker' : 'process';
}

/** @param program what `spec` was built into */
export async function chooseCluster(
  spec: NodeSpec,
  program: Runnable,
  preferences: ClusterPreferences,
): Promise<BuiltNode> {
  rememberSecretsOf({ ...spec, program });
  const adapter = spec.adapter === undefined ? undefined : await adapterFor(spec.adapter);
  if (program.kind === 'compose') requireComposeAdapter(adapter ?? {});
  const placement = await place(spec, program, preferences);
  const noLinux = whyNoLinux();
  if (placement.kind === 'docker' && noLinux !== undefined)
    preferences.logLine(
      `Since ${noLinux}, each crash restarts a whole container, and messages take a detour out of the engine. So the run takes longer, and has fewer operations. --cluster process is quicker, but has no power cuts (docs/reference/systems.md#macos).`,
    );
  const create: CreateCluster = (options) =>
    placement.create({
      ...options,
      ...(adapter && { adapter }),
      // The lab cannot parse the reference node's default protocol, so that node uses the one of `docs/reference/rpc.md`.
      ...(program.kind === 'reference' && { strikesMessages: true }),
    });
  const name = typeof spec.adapter === 'string' ? parse(spec.adapter).name : shortName(program);
  return { ...placement, spec, program, create, name };
}

/** A Compose file fixes the nodes' arguments and files, so the adapter must not depend on choosing them. */
function requireComposeAdapter(adapter: Partial<Adapter>): void {
  if (adapter.ports === undefined)
    throw usage(
      'With a Compose file, the adapter must give the client port inside the containers: "port" in YAML, or "ports" in TypeScript (docs/test/compose.md).',
    );
  if (adapter.prepareNode !== undefined)
    throw usage(
      'With a Compose file, the lab cannot prepare the files of a node. Remove "prepareNode" and "files" from the adapter.',
    );
}

function shortName(program: Runnable): string {
  if (program.kind !== 'reference') return program.kind === 'command' ? 'cmd' : program.kind;
  return program.mutant ?? (program.variant === undefined ? 'reference' : 'variants');
}

async function place(spec: NodeSpec, program: Runnable, preferences: ClusterPreferences): Promise<Placement> {
  const isOpen =
    spec.cluster === 'auto' && program.kind === 'reference' && preferences.prefersContainers === true;
  if (!isOpen)
    return program.kind === 'image' || program.kind === 'compose' || clusterKindOf(spec) === 'docker'
      ? inContainers(program, preferences)
      : inProcesses(program, preferences);
  const { requireEngine, whyNoEngine } = await import('./docker/engine.ts');
  const reason = (await whyNoEngine()) ?? (await rootlessLoss(await requireEngine()));
  if (reason !== undefined) return inProcesses(program, preferences, reason);
  try {
    return await inContainers(program, preferences);
  } catch (error) {
    if (!(error instanceof LabError && error.code === 'image')) throw error;
    return inProcesses(program, preferences, error.message);
  }
}

async function inProcesses(
  program: Exclude<Runnable, { kind: 'image' | 'compose' }>,
  { isUntrusted }: ClusterPreferences,
  whyProcesses?: string,
): Promise<Placement> {
  if (process.platform === 'win32')
    throw new LabError(
      'environment',
      'On Windows, nodes cannot run as processes. Run the lab in WSL 2, or use --cluster docker (docs/reference/systems.md).',
    );
  const base = { kind: 'process', create: createProcessCluster, whyProcesses } as const;
  if (program.kind === 'command')
    return {
      ...base,
      source: {
        kind: 'command',
        argv: await withTypeScriptNode(program.argv, program.directory),
        directory: program.directory,
        ...(isUntrusted === true && { isUntrusted }),
      },
    };
  const { mutant, variant } = program;
  const argv = referenceCommand(process.execPath, await referenceNodeDirectory(), mutant, variant);
  return { ...base, source: { kind: 'command', argv } };
}

async function inContainers(
  program: Runnable,
  { isUntrusted = false, logLine, signal }: ClusterPreferences,
): Promise<Placement> {
  // An unknown mutant is reported before any image is prepared.
  const command =
    program.kind === 'reference' ? referenceCommand('node', 'node', program.mutant, program.variant) : [];
  // dockerode is slow to load, and process clusters do not need it.
  const { requireEngine } = await import('./docker/engine.ts');
  const { requireIsolation } = await import('./docker/isolation.ts');
  const engine = await requireEngine();
  await requireIsolation(engine, isUntrusted, logLine);
  const loss = await rootlessLoss(engine);
  if (loss !== undefined)
    logLine(`${loss} To get both, use --cluster process, or an engine that runs as root.`);
  const { createDockerCluster } = await import('./docker/docker-cluster.ts');
  const { capacityOf } = await import('./docker/engine-shortages.ts');
  const base = { kind: 'docker', create: createDockerCluster, capacity: await capacityOf(engine) } as const;
  if (program.kind === 'reference') {
    const { prepareReferenceImages } = await import('./docker/images/reference-images.ts');
    const { node: image } = await prepareReferenceImages(engine, logLine);
    return { ...base, source: { kind: 'image', image, command } };
  }
  const { prepareProxyImage } = await import('./docker/images/proxy-image.ts');
  if (program.kind === 'image') {
    await prepareProxyImage(engine, logLine);
    return { ...base, source: program };
  }
  if (program.kind === 'compose') {
    const { readCompose } = await import('./compose/read-compose.ts');
    const { prepareCompose } = await import('./docker/services/compose-cluster.ts');
    const project = await readCompose(program);
    await prepareProxyImage(engine, logLine);
    return { ...base, ...(await prepareCompose(engine, project, logLine, signal)) };
  }
  const { requireImage } = await import('./docker/images/pull-image.ts');
  const { argv, directory, image = imageFor(argv[0]) } = program;
  await Promise.all([prepareProxyImage(engine, logLine), requireImage(engine, image, logLine)]);
  return { ...base, source: { kind: 'image', image, command: argv, directory } };
}

/**
 * Decides whether the nodes run as processes or in containers, based on the user's options and on what the
 * machine supports.
 */
import { parse } from 'node:path';
import { parseArgsStringToArgv } from 'string-argv';
import type { ClusterKind, CreateCluster, NodeSource } from './cluster.ts';
import { createProcessCluster } from './process/process-cluster.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { imageFor } from './docker/images/image-for.ts';
import type { Adapter } from './adapters/adapter.ts';
import { adapterFor } from './adapters/load-adapter.ts';
import { referenceCommand, referenceNodeDirectory } from './reference-node.ts';

type Command = string | readonly [string, ...string[]];

export interface NodeChoice {
  readonly cluster: 'auto' | 'docker' | 'process';
  /** A command line as the user typed it, or an argv. */
  readonly cmd?: Command | undefined;
  /** The command's working directory. Defaults to that of the lab. */
  readonly directory?: string | undefined;
  /**
   * A container image. If `cmd` is set, that command runs in this image. Otherwise the image's own command
   * must start the node.
   */
  readonly image?: string | undefined;
  readonly mutant?: string | undefined;
  /** Variants of the reference node, separated by commas (`docs/variants.md`). */
  readonly variant?: string | undefined;
  /**
   * The folder of a student's Raft implementation for MIT's course. `lab/course/choose-node.ts` builds it.
   */
  readonly course?: string | undefined;
  /** Used only with `course`: a file that states the meaning of each field in the student's RPC messages. */
  readonly hint?: string | undefined;
  /**
   * The adapter for a node that does not implement `docs/contract.md`: the name of a built-in adapter, the
   * path of a file, or an adapter object.
   */
  readonly adapter?: string | Adapter | undefined;
  /**
   * Whether the node is untrusted code, such as a student's submission. For untrusted code, the lab refuses
   * to use a container engine that cannot isolate nodes.
   */
  readonly isUntrusted?: boolean;
}

export interface ChosenCluster {
  readonly kind: Exclude<ClusterKind, 'sim'>;
  readonly create: CreateCluster;
  readonly source: NodeSource;
  /** A short name for the node under test, usable in a directory name. */
  readonly name: string;
  /** Why the lab fell back to processes, if the user left the choice of cluster to the lab. */
  readonly reason: string | undefined;
}

/** @param progress receives progress messages while images are prepared */
export async function chooseCluster(
  choice: NodeChoice,
  progress: (line: string) => void,
): Promise<ChosenCluster> {
  const { adapter: system, course } = choice;
  // `course` must not be set here: the caller builds that folder first, and passes the program as `cmd`.
  // Without this check, the lab would silently test its own reference node.
  if (course !== undefined) throw new TypeError(`${course} was not built`);
  if (system === undefined) return chooseAmong(choice, progress);
  if ((choice.cmd ?? choice.image) === undefined)
    throw usage('--adapter needs your own node. Specify it with --cmd or --image.');
  const adapter = await adapterFor(system);
  const chosen = await chooseAmong(choice, progress);
  const name = typeof system === 'string' ? parse(system).name : chosen.name;
  return { ...chosen, name, create: (options) => chosen.create({ ...options, adapter }) };
}

async function chooseAmong(choice: NodeChoice, progress: (line: string) => void): Promise<ChosenCluster> {
  const { cluster, cmd, image, mutant, variant } = choice;
  const [first, second] = Object.entries({ mutant, variant, cmd, image }).flatMap(([name, value]) =>
    value === undefined ? [] : name,
  );
  if ((mutant ?? variant) !== undefined && second !== undefined)
    throw usage(`--${first} and --${second} both select the node under test. Use only one of them.`);
  if (image !== undefined && cluster === 'process')
    throw usage('--image needs containers. Omit --cluster process, or use --cmd without --image.');
  if (cmd !== undefined && image === undefined && cluster === 'docker')
    throw needsImage('usage', 'In containers', cmd);

  const wanted = image !== undefined ? 'docker' : cmd !== undefined ? 'process' : cluster;
  if (wanted === 'process') return inProcesses(choice);
  if (wanted === 'docker') return inContainers(choice, progress);
  const { whyNoEngine } = await import('./docker/engine.ts');
  const reason = await whyNoEngine();
  if (reason !== undefined) return inProcesses(choice, reason);
  try {
    return await inContainers(choice, progress);
  } catch (error) {
    // With `--cluster auto`, fall back to processes if the images cannot be prepared.
    if (!(error instanceof LabError && error.code === 'image')) throw error;
    return inProcesses(choice, error.message);
  }
}

/** Process clusters need Linux, because they track processes through `/proc`. */
async function inProcesses(
  { cmd, directory, mutant, variant }: NodeChoice,
  reason?: string,
): Promise<ChosenCluster> {
  if (process.platform !== 'linux') {
    const system = `On ${platformNames[process.platform] ?? process.platform}`;
    if (cmd !== undefined) throw needsImage('environment', system, cmd);
    const why = reason === undefined ? '' : `${reason} `;
    throw new LabError(
      'environment',
      `${why}${system} nodes can run only in containers. Start a container engine, such as Docker Desktop or Colima, and omit --cluster (docs/systems.md).`,
    );
  }
  const base = { kind: 'process', create: createProcessCluster, reason } as const;
  if (cmd !== undefined) {
    const place = directory === undefined ? {} : { directory };
    return { ...base, source: { kind: 'command', argv: argvOf(cmd), ...place }, name: 'cmd' };
  }
  const argv = referenceCommand(process.execPath, await referenceNodeDirectory(), mutant, variant);
  return forReferenceNode({ ...base, source: { kind: 'command', argv } }, { mutant, variant });
}

/**
 * Sets up a cluster for the reference node, with message capture turned on. The node then uses the peer
 * protocol of `docs/rpc.md`, because the lab cannot parse its default protocol.
 */
function forReferenceNode(
  cluster: Omit<ChosenCluster, 'name'>,
  { mutant, variant }: Pick<NodeChoice, 'mutant' | 'variant'>,
): ChosenCluster {
  const create: CreateCluster = (options) => cluster.create({ ...options, strikesMessages: true });
  return { ...cluster, create, name: mutant ?? (variant === undefined ? 'reference' : 'variants') };
}

const platformNames: Partial<Record<NodeJS.Platform, string>> = { darwin: 'macOS', win32: 'Windows' };

function needsImage(code: 'usage' | 'environment', where: string, cmd: Command): LabError {
  const argv = argvOf(cmd);
  const image = imageFor(argv[0]);
  return new LabError(
    code,
    `${where} a command needs an image that contains its programs. Specify one, such as ${image}.`,
    { fixedBy: { '--cmd': argv.map(shellWord).join(' '), '--image': image } },
  );
}

async function inContainers(
  { cmd, directory, image, mutant, variant, isUntrusted = false }: NodeChoice,
  progress: (line: string) => void,
): Promise<ChosenCluster> {
  const command = referenceCommand('node', 'node', mutant, variant);
  // dockerode is slow to load, and process clusters do not need it.
  const { requireEngine } = await import('./docker/engine.ts');
  const { requireIsolation } = await import('./docker/isolation.ts');
  const engine = await requireEngine();
  await requireIsolation(engine, isUntrusted, progress);
  const { createDockerCluster } = await import('./docker/docker-cluster.ts');
  const base = { kind: 'docker', create: createDockerCluster, reason: undefined } as const;
  const { requireImage } = await import('./docker/images/pull-image.ts');
  const { prepareReferenceImages } = await import('./docker/images/reference-images.ts');
  const { prepareProxyImage } = await import('./docker/images/proxy-image.ts');
  if (image !== undefined) {
    await Promise.all([prepareProxyImage(engine, progress), cmd && requireImage(engine, image, progress)]);
    if (cmd === undefined) return { ...base, source: { kind: 'image', image }, name: 'image' };
    const program = { command: argvOf(cmd), directory: directory ?? process.cwd() };
    return { ...base, source: { kind: 'image', image, ...program }, name: 'cmd' };
  }
  const { node: reference } = await prepareReferenceImages(engine, progress);
  return forReferenceNode(
    { ...base, source: { kind: 'image', image: reference, command } },
    { mutant, variant },
  );
}

/** Splits a command line as a shell would, quotes included, but without running a shell. */
export function argvOf(cmd: Command): readonly [string, ...string[]] {
  if (typeof cmd !== 'string') return cmd;
  const [program, ...rest] = parseArgsStringToArgv(cmd);
  if (program === undefined) throw usage('--cmd needs a command line, such as --cmd "./my-node --verbose".');
  return [program, ...rest];
}

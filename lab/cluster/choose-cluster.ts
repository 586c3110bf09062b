/** The only place that picks a cluster. It goes by the user's options and the abilities of the machine. */
import { parse } from 'node:path';
import { parseArgsStringToArgv } from 'string-argv';
import type { ClusterKind, CreateCluster, NodeSource } from './cluster.ts';
import { createProcessCluster } from './process/process-cluster.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { shellWord } from '../support/shell-word.ts';
import { imageFor } from './image-for.ts';
import type { Adapter } from './adapters/adapter.ts';
import { adapterFor } from './adapters/systems.ts';
import { referenceCommand, referenceNodeDirectory } from './reference-node.ts';

type Command = string | readonly [string, ...string[]];

export interface NodeChoice {
  readonly cluster: 'auto' | 'docker' | 'process';
  /** A command line as its user typed it, or split already. */
  readonly cmd?: Command | undefined;
  /** The command's working directory; the lab's own if not given. */
  readonly directory?: string | undefined;
  /** Holds the node or, with `cmd`, the programs that the command needs. */
  readonly image?: string | undefined;
  readonly mutant?: string | undefined;
  /** The folder of a Raft for MIT's course. `lab/course/choose-node.ts` builds it. */
  readonly course?: string | undefined;
  /** With `course`: a file that says what fields of its messages mean. */
  readonly hint?: string | undefined;
  /** The system that the node belongs to, if it has an API of its own: a name of `systems.ts`, a file, or the adapter. */
  readonly adapter?: string | Adapter | undefined;
  /**
   * Whether the user did not write the node, as in grading. Then an engine that does not isolate nodes is
   * refused.
   */
  readonly isStrangers?: boolean;
}

export interface ChosenCluster {
  readonly kind: Exclude<ClusterKind, 'sim'>;
  readonly create: CreateCluster;
  readonly source: NodeSource;
  /** The node under test, in a word that a directory's name can hold. */
  readonly name: string;
  /** Why this cluster was chosen, if the user did not choose it. */
  readonly reason: string | undefined;
}

/** @param say takes a line for the user while images are prepared */
export async function chooseCluster(choice: NodeChoice, say: (line: string) => void): Promise<ChosenCluster> {
  const { adapter: system, course } = choice;
  // Else the lab's own node would be tested in its place.
  if (course !== undefined) throw new TypeError(`${course} was not built`);
  if (system === undefined) return chooseAmong(choice, say);
  if ((choice.cmd ?? choice.image) === undefined)
    throw usage('--adapter needs your own node. Specify it with --cmd or --image.');
  const adapter = await adapterFor(system);
  const chosen = await chooseAmong(choice, say);
  const name = typeof system === 'string' ? parse(system).name : chosen.name;
  return { ...chosen, name, create: (options) => chosen.create({ ...options, adapter }) };
}

async function chooseAmong(choice: NodeChoice, say: (line: string) => void): Promise<ChosenCluster> {
  const { cluster, cmd, image, mutant } = choice;
  if (mutant !== undefined && (cmd ?? image) !== undefined)
    throw usage(
      `--mutant and ${cmd === undefined ? '--image' : '--cmd'} each name what is under test; give one of them.`,
    );
  if (image !== undefined && cluster === 'process')
    throw usage('--image needs containers; leave --cluster process out, or give --cmd alone.');
  if (cmd !== undefined && image === undefined && cluster === 'docker')
    throw needsImage('usage', 'In containers', cmd);

  const wanted = image !== undefined ? 'docker' : cmd !== undefined ? 'process' : cluster;
  if (wanted === 'process') return inProcesses(choice);
  if (wanted === 'docker') return inContainers(choice, say);
  const { whyNoEngine } = await import('./docker/engine.ts');
  const reason = await whyNoEngine();
  if (reason !== undefined) return inProcesses(choice, reason);
  try {
    return await inContainers(choice, say);
  } catch (error) {
    // If the user left the choice to the lab, an engine without images counts as none.
    if (!(error instanceof LabError && error.code === 'image')) throw error;
    return inProcesses(choice, error.message);
  }
}

/** Processes are watched through `/proc`, which Linux alone has. */
async function inProcesses({ cmd, directory, mutant }: NodeChoice, reason?: string): Promise<ChosenCluster> {
  if (process.platform !== 'linux') {
    const system = `On ${systems[process.platform] ?? process.platform}`;
    if (cmd !== undefined) throw needsImage('environment', system, cmd);
    const why = reason === undefined ? '' : `${reason} `;
    throw new LabError(
      'environment',
      `${why}${system} nodes run in containers only: start a container engine, such as Docker Desktop or Colima, and leave --cluster out (docs/systems.md).`,
    );
  }
  const base = { kind: 'process', create: createProcessCluster, reason } as const;
  if (cmd !== undefined) {
    const place = directory === undefined ? {} : { directory };
    return { ...base, source: { kind: 'command', argv: argvOf(cmd), ...place }, name: 'cmd' };
  }
  const argv = referenceCommand(process.execPath, await referenceNodeDirectory(), mutant);
  return forReferenceNode({ ...base, source: { kind: 'command', argv } }, mutant);
}

/** The reference node has a protocol of its own too, which the lab cannot read. So it is told to speak the lab's. */
function forReferenceNode(cluster: Omit<ChosenCluster, 'name'>, mutant: string | undefined): ChosenCluster {
  const create: CreateCluster = (options) => cluster.create({ ...options, strikesMessages: true });
  return { ...cluster, create, name: mutant ?? 'reference' };
}

const systems: Partial<Record<NodeJS.Platform, string>> = { darwin: 'macOS', win32: 'Windows' };

function needsImage(code: 'usage' | 'environment', where: string, cmd: Command): LabError {
  const argv = argvOf(cmd);
  const image = imageFor(argv[0]);
  return new LabError(
    code,
    `${where} a command needs an image that holds its programs: name one as well, such as ${image}.`,
    { fixedBy: { '--cmd': argv.map(shellWord).join(' '), '--image': image } },
  );
}

async function inContainers(
  { cmd, directory, image, mutant, isStrangers = false }: NodeChoice,
  say: (line: string) => void,
): Promise<ChosenCluster> {
  const command = referenceCommand('node', 'node', mutant);
  // The engine's client takes its time to load, and is not needed for processes.
  const { requireEngine } = await import('./docker/engine.ts');
  const { requireIsolation } = await import('./docker/isolation.ts');
  const engine = await requireEngine();
  await requireIsolation(engine, isStrangers, say);
  const { createDockerCluster } = await import('./docker/docker-cluster.ts');
  const base = { kind: 'docker', create: createDockerCluster, reason: undefined } as const;
  const { requireImage } = await import('./docker/images/pull-image.ts');
  const { prepareNodeImage } = await import('./docker/images/lab-images.ts');
  const { prepareProxyImage } = await import('./docker/images/proxy-image.ts');
  if (image !== undefined) {
    await prepareProxyImage(engine, say);
    if (cmd === undefined) return { ...base, source: { kind: 'image', image }, name: 'image' };
    const program = { command: argvOf(cmd), directory: directory ?? process.cwd() };
    await requireImage(engine, image, say);
    return { ...base, source: { kind: 'image', image, ...program }, name: 'cmd' };
  }
  // First, since an installed lab cannot build it and then needs no other image.
  const reference = await prepareNodeImage(engine, say);
  await prepareProxyImage(engine, say);
  return forReferenceNode({ ...base, source: { kind: 'image', image: reference, command } }, mutant);
}

/** Splits a command line as a shell would, quotes included, but without running a shell. */
export function argvOf(cmd: Command): readonly [string, ...string[]] {
  if (typeof cmd !== 'string') return cmd;
  const [program, ...rest] = parseArgsStringToArgv(cmd);
  if (program === undefined) throw usage('--cmd needs a command line, such as --cmd "./my-node --verbose".');
  return [program, ...rest];
}

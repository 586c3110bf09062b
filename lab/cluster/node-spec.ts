/**
 * Describes the node under test. Flags and settings become a `NodeSpec`, which is validated here and nowhere else,
 * and which turns back into the flags of a printed command.
 */
import { basename, join, resolve } from 'node:path';
import { parseArgsStringToArgv } from 'string-argv';
import type { Manifest } from '../formats/manifest.ts';
import type { Guarantees } from '../formats/history/guarantees.ts';
import { flag, labCommand } from '../support/lab-command.ts';
import { LabError, usage } from '../support/lab-error.ts';
import { isWithheld, placeholder, redactArguments } from '../support/secrets.ts';
import { shellWord } from '../support/shell-word.ts';
import type { Adapter } from '../adapters/adapter.ts';
import { imageFor } from './image-for.ts';
import { declaredGuarantees } from '../adapters/declared-guarantees.ts';
import { rejectPlaceholders, rememberSecretsOf } from './node-secrets.ts';

export type Argv = readonly [string, ...string[]];
type Optional<Name extends string> = Readonly<Partial<Record<Name, string | undefined>>>;

/** What the nodes run. With `image`, a command or a student's raft.go runs in that container image. */
export type Program =
  | ({ readonly kind: 'reference' } & Optional<'mutant' | 'variant'>)
  | ({ readonly kind: 'command'; readonly argv: Argv; readonly directory: string } & Optional<'image'>)
  | { readonly kind: 'image'; readonly image: string }
  | ({ readonly kind: 'compose'; readonly file: string } & ComposeChoices)
  | ({ readonly kind: 'course'; readonly folder: string } & Optional<'hint' | 'image'>);

/** What overrules the lab's guesses about a Compose file (docs/test/compose.md). Only a YAML adapter sets it. */
export interface ComposeChoices {
  /** The services that are nodes, n1 first. */
  readonly services?: readonly string[] | undefined;
  /** The services that run once, to bootstrap the cluster. */
  readonly setup?: readonly string[] | undefined;
  /** The services that are not started, even if others depend on them. */
  readonly ignoredServices?: readonly string[] | undefined;
  /** Where a node keeps its data, in its container. */
  readonly dataFolders?: readonly string[] | undefined;
  /** What is copied from writable bind mounts, as paths in the containers. */
  readonly keepFiles?: readonly string[] | undefined;
}

/** Where a container sees the directory of its command. */
export const mountedAt = '/node';

/** A folder whose manifest says how to build a program. */
export interface Project extends Optional<'image'> {
  readonly kind: 'project';
  readonly folder: string;
  readonly manifest: Manifest;
  /** Set if the folder has no `raft-lab.json`: the Dockerfile for which the lab has made up the manifest. */
  readonly file?: string;
}

export function projectName({ folder, manifest }: Project): string {
  return manifest.name ?? basename(resolve(folder));
}

/** Returns the path of the file that makes the folder a node. */
export function projectFile({ folder, file = 'raft-lab.json' }: Project): string {
  return join(folder, file);
}

export interface NodeSpec {
  readonly program: Program | Project;
  readonly cluster: 'auto' | 'docker' | 'process';
  /** For a node with its own client API: the name of a built-in adapter, the path of a file, or the adapter. */
  readonly adapter?: string | Adapter | undefined;
  /** Whether the program comes from the adapter's YAML file, so that printed commands need not name it. */
  readonly isNamedByAdapter?: boolean;
  /** Extra environment variables for every node. */
  readonly env: Readonly<Record<string, string>>;
}

/** The user's input, named like the flags. `folder` is where the node is searched for, or where `cmd` starts. */
export interface NodeOptions extends Optional<'folder' | 'course' | 'hint' | 'image' | 'mutant' | 'variant'> {
  readonly cmd?: string | Argv | undefined;
  readonly compose?: string | undefined;
  readonly composeChoices?: ComposeChoices | undefined;
  readonly reference?: boolean | undefined;
  readonly cluster?: NodeSpec['cluster'] | undefined;
  readonly adapter?: NodeSpec['adapter'];
  readonly env?: NodeSpec['env'] | undefined;
}

/** Spells an option as the user would write it, for error messages. */
export type SpellOption = (option: keyof NodeOptions) => string;
const asFlag: SpellOption = (option) => (option === 'folder' ? 'The folder' : `--${option}`);

/** Whether the options say what the nodes run. With a folder, an image says only where its node runs. */
export function namesProgram({
  folder,
  cmd,
  compose,
  course,
  image,
  mutant,
  variant,
  reference,
}: NodeOptions): boolean {
  const named = cmd ?? compose ?? course ?? mutant ?? variant ?? (folder === undefined ? image : undefined);
  return named !== undefined || reference === true;
}

/**
 * @param project the project that was found for options that name no program; otherwise they mean the reference node
 * @throws LabError `usage` if the options contradict each other
 */
export function nodeSpec(options: NodeOptions, spell = asFlag, project?: Project): NodeSpec {
  rejectConflicts(options, spell);
  const { cluster = 'auto', adapter, env = {}, image, hint } = options;
  const program = project === undefined ? programOf(options) : { ...project, image };
  rememberSecretsOf({ program, env });
  rejectPlaceholders({ program, env });
  if (hint !== undefined && program.kind !== 'course')
    throw usage(`${spell('hint')} requires ${spell('course')}: it maps the message fields of a raft.go.`);
  if (typeof adapter === 'string' && /\.(?!(?:ya?ml|[cm]?[jt]sx?)$)\w+$/i.test(adapter))
    throw usage(
      `The name of the adapter ${adapter} must end in .yaml, or for a module in .ts or .js. Rename it.`,
    );
  if (adapter !== undefined && program.kind === 'reference')
    throw usage(
      `${spell('adapter')} needs your own node. Specify it with ${spell('cmd')} or ${spell('image')}.`,
    );
  if (program.kind === 'compose' && adapter === undefined)
    throw usage(
      `${spell('compose')} needs ${spell('adapter')}, which gives the client port and the requests (docs/reference/yaml-adapter.md).`,
    );
  if (program.kind === 'compose' && cluster === 'process')
    throw usage(`A Compose file needs containers. Omit ${spell('cluster')} process.`);
  if (image !== undefined && cluster === 'process')
    throw usage(
      `${spell('image')} needs containers. Omit ${spell('cluster')} process, or use ${spell('cmd')} without ${spell('image')}.`,
    );
  if (program.kind === 'command' && image === undefined && cluster === 'docker') {
    const suggested = imageFor(program.argv[0]);
    throw new LabError(
      'usage',
      `In containers a command needs an image that contains its programs. Specify one, such as ${suggested}.`,
      {
        fixedBy: { '--cmd': commandLineOf(redactArguments(program.argv, placeholder)), '--image': suggested },
      },
    );
  }
  return { program, cluster, adapter, env };
}

/** Each option, and those that cannot be combined with it. */
const conflicts: readonly (readonly [keyof NodeOptions, ...(keyof NodeOptions)[]])[] = [
  ['folder', 'compose', 'course', 'mutant', 'variant', 'reference'],
  ['course', 'cmd', 'mutant', 'variant', 'reference', 'adapter'],
  ['compose', 'cmd', 'image', 'course', 'mutant', 'variant', 'reference'],
  ['mutant', 'variant', 'cmd', 'image'],
  ['variant', 'cmd', 'image'],
  ['reference', 'cmd', 'image'],
];

function rejectConflicts(options: NodeOptions, spell: SpellOption): void {
  const isSet = (option: keyof NodeOptions): boolean => (options[option] ?? false) !== false;
  for (const [option, ...others] of conflicts) {
    const other = others.find(isSet);
    if (isSet(option) && other !== undefined)
      throw usage(
        `${spell(option)} and ${spell(other)} both select the node under test. Use only one of them.`,
      );
  }
}

function programOf(options: NodeOptions): Program {
  const { folder = '.', cmd, course, hint, image, mutant, variant, compose } = options;
  if (compose !== undefined) return { kind: 'compose', file: resolve(compose), ...options.composeChoices };
  if (course !== undefined) return { kind: 'course', folder: course, hint, image };
  if (cmd !== undefined) return { kind: 'command', argv: argvOf(cmd), directory: resolve(folder), image };
  return image === undefined ? { kind: 'reference', mutant, variant } : { kind: 'image', image };
}

/** The inverse of `nodeSpec`. */
export function optionsOf({ program, ...rest }: NodeSpec): NodeOptions {
  switch (program.kind) {
    case 'reference': {
      const { mutant, variant } = program;
      return { ...rest, mutant, variant, reference: (mutant ?? variant) === undefined };
    }
    case 'command': {
      const { argv: cmd, directory, image } = program;
      return { ...rest, cmd, image, folder: directory === process.cwd() ? undefined : directory };
    }
    case 'image':
      return { ...rest, image: program.image };
    case 'compose': {
      const { kind: _kind, file, ...composeChoices } = program;
      return { ...rest, compose: file, composeChoices };
    }
    case 'course':
      return { ...rest, course: program.folder, hint: program.hint, image: program.image };
    case 'project': {
      const { folder, image } = program;
      return {
        ...rest,
        image,
        folder: image === undefined && resolve(folder) === process.cwd() ? undefined : folder,
      };
    }
  }
}

/**
 * Returns the arguments that select the node, quoted for the shell. "…" stands for what the user has to fill in: a
 * secret, or the file of an adapter that a test passed as an object.
 */
export function nodeArguments(spec: NodeSpec): string[] {
  const options: NodeOptions = spec.isNamedByAdapter === true ? {} : optionsOf(spec);
  const { folder, cmd, compose, course, hint, image, mutant, variant, reference } = options;
  const { adapter, env } = spec;
  return [
    ...(folder === undefined ? [] : [shellWord(folder)]),
    ...clusterFlag(spec),
    ...flag('--course', course),
    ...flag('--hint', hint),
    ...flag('--cmd', cmd && commandLineOf(redactArguments(argvOf(cmd), placeholder))),
    ...flag('--image', image),
    ...flag('--compose', compose),
    ...flag('--mutant', mutant),
    ...flag('--variant', variant),
    ...(reference === true ? ['--reference'] : []),
    ...flag('--adapter', typeof adapter === 'object' ? '…' : adapter),
    ...Object.entries(env).flatMap(([name, value]) =>
      flag('--env', `${name}=${isWithheld(name, value) ? placeholder : value}`),
    ),
  ];
}

export function clusterFlag({ cluster }: NodeSpec): string[] {
  return flag('--cluster', cluster === 'auto' ? undefined : cluster);
}

/** Returns the arguments that a replay needs besides a stored run or reproducer, because they cannot be stored. */
export function unrecordedArguments(spec: NodeSpec): string[] {
  const { program, adapter, env } = spec;
  if (
    program.kind === 'command' &&
    redactArguments(program.argv).some((word, at) => word !== program.argv[at])
  )
    return nodeArguments(spec);
  return [
    ...flag('--adapter', typeof adapter === 'object' ? '…' : undefined),
    ...Object.entries(env).flatMap(([name, value]) =>
      isWithheld(name, value) ? flag('--env', `${name}=${placeholder}`) : [],
    ),
  ];
}

/** Returns the command line that runs a command of the lab, such as `verify`, on this node. */
export function commandFor(name: string, spec: NodeSpec, ...flags: readonly string[]): string {
  return [labCommand, name, ...nodeArguments(spec), ...flags].join(' ');
}

/** Names the node for a verdict. */
export function describeNode({ program, adapter }: Pick<NodeSpec, 'program' | 'adapter'>): string {
  const image = 'image' in program && program.kind !== 'image' ? program.image : undefined;
  return [
    describeProgram(program),
    image === undefined ? '' : ` in ${image}`,
    typeof adapter === 'string' ? `, with the adapter ${adapter}` : '',
  ].join('');
}

function describeProgram(program: NodeSpec['program']): string {
  switch (program.kind) {
    case 'reference':
      if (program.mutant !== undefined) return `the reference node with the mutation ${program.mutant}`;
      return `the reference node${program.variant === undefined ? '' : ` with the variants ${program.variant}`}`;
    case 'command':
      return commandLineOf(redactArguments(program.argv));
    case 'image':
      return program.image;
    case 'compose':
      return program.file;
    case 'course':
      return `the Raft in ${program.folder === '.' ? 'this folder' : program.folder}`;
    case 'project':
      return `${projectName(program)} (${projectFile(program)})`;
  }
}

/** Splits a command line as a shell would, quotes included, but without running a shell. */
export function argvOf(cmd: string | Argv): Argv {
  if (typeof cmd !== 'string') return cmd;
  const [program, ...rest] = parseArgsStringToArgv(cmd);
  if (program === undefined) throw usage('--cmd needs a command line, such as --cmd "./my-node --verbose".');
  return [program, ...rest];
}

/** The inverse of `argvOf`, which knows both kinds of quotes, but no escapes. */
function commandLineOf(argv: Argv): string {
  const quoted = (word: string): string => (word.includes('"') ? `'${word}'` : `"${word}"`);
  const isIntact = (word: string): boolean => parseArgsStringToArgv(`${word} .`)[0] === word;
  return argv.map((word) => (isIntact(word) ? word : quoted(word))).join(' ');
}

/** Whether the node may be a student's unfinished work. */
export function isCoursework({ program, adapter }: NodeSpec): boolean {
  return (program.kind === 'course' || program.kind === 'project') && adapter === undefined;
}

/** The guarantees that are known before the node's adapter is loaded. */
export function guaranteesOfSpec({
  adapter,
}: NodeSpec): Omit<Guarantees, 'survivesPartialPartitions' | 'localReads'> {
  return declaredGuarantees(adapter === undefined ? undefined : {});
}

/** Whether the node follows the steps of the tutorial. */
export function isStarter({ program, adapter }: NodeSpec): boolean {
  return program.kind === 'project' && program.manifest.steps === true && adapter === undefined;
}

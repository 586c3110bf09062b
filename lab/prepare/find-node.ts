/** Decides which node is tested: the one that the options name, or the one in a folder. */
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { isYamlAdapter } from '../adapters/load-adapter.ts';
import {
  namesProgram,
  nodeSpec,
  type NodeOptions,
  type NodeSpec,
  type SpellOption,
} from '../cluster/node-spec.ts';
import { labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { labRoot } from '../support/lab-root.ts';
import type { FolderEntry } from '../support/read-folder.ts';
import { shellWord } from '../support/shell-word.ts';
import { nodeOfAdapter } from './adapter-program.ts';
import type { Candidate as RankedFile } from '../teach/index.ts';
import { isArchive, isClutter, isDockerfile, manifestName } from '../hosts/project/file-names.ts';
import { readManifest } from '../hosts/project/read-manifest.ts';

type Candidate = Pick<RankedFile, 'kind' | 'entry'>;

interface Search {
  /** The command that the user called, for the advice in an error. */
  readonly command?: string;
  /** Whether it is an error if the current folder has no node. Otherwise the reference node is tested. */
  readonly isRequired?: boolean;
  /** Whether the folder may be a later lab of MIT's course, which has tests but is no node. */
  readonly acceptsLaterLab?: boolean;
  readonly spell?: SpellOption;
}

/** @throws LabError `usage` if the options contradict each other, or the folder has no node or several */
export async function findNode(
  options: NodeOptions,
  { command = 'verify', isRequired = false, acceptsLaterLab = false, spell }: Search = {},
): Promise<NodeSpec> {
  const folder = options.folder === undefined ? undefined : await folderAt(options.folder);
  const adapted = await nodeOfAdapter({ ...options, folder }, spell);
  if (adapted !== undefined) return adapted;
  if (namesProgram(options)) return nodeSpec({ ...options, folder }, spell);
  if (isYamlAdapter(options.adapter))
    throw usage(
      `${options.adapter} does not say how a node starts. Add the field command, image or compose (docs/reference/yaml-adapter.md).`,
    );
  const isOptional = folder === undefined && !isRequired;
  // The lab's own folder is that of the reference node, whatever the user has created in it.
  if (isOptional && process.cwd() === labRoot) return nodeSpec(options, spell);
  const directory = folder ?? '.';
  const [only, ...others] = await bestCandidates(directory, isOptional);
  const hasRaft = only !== undefined && only.kind !== 'dockerfile';
  if (!hasRaft && (await (await import('../teach/index.ts')).isLaterLab(directory))) {
    if (acceptsLaterLab) return nodeSpec({ ...options, folder: undefined, course: directory }, spell);
    throw usage(
      `${resolve(directory)} is a later lab of the course, and no Raft node. Name the folder of your raft.go, or test that lab:\n  ${labCommand} verify ${shellWord(directory)}`,
    );
  }
  if (only === undefined && isOptional) return nodeSpec(options, spell);
  if (only === undefined) throw usage(nothingFound(directory, command));
  if (others.length > 0) throw usage(severalFound(directory, [only, ...others], command));
  const { kind, entry } = only;
  const place = join(directory, dirname(entry.path));
  const rest = { ...options, folder: undefined };
  if (kind === 'mit' || kind === 'tinykv') return nodeSpec({ ...rest, course: place }, spell);
  if (kind === 'dockerfile') {
    const file = basename(entry.path);
    return nodeSpec(rest, spell, { kind: 'project', folder: place, manifest: { dockerfile: file }, file });
  }
  const manifest = await readManifest(place, { ...entry, path: manifestName });
  if ('problem' in manifest) throw usage(`The manifest in ${resolve(place)} is invalid. ${manifest.problem}`);
  if (manifest.course !== undefined)
    return nodeSpec({ ...rest, course: join(place, manifest.course) }, spell);
  return nodeSpec(rest, spell, { kind: 'project', folder: place, manifest });
}

/** Returns the folder that a path names. The path may also be a file in that folder, such as `raft.go`. */
async function folderAt(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) throw usage(`There is no folder ${path}, or it cannot be read.`);
  if (found.isDirectory()) return path;
  if (mayBeNode(basename(path))) return dirname(path);
  throw usage(`${path} is not a folder. ${adviceFor(path)}`);
}

function mayBeNode(name: string): boolean {
  return name === manifestName || name.endsWith('.go') || isDockerfile(name);
}

function adviceFor(file: string): string {
  const word = shellWord(file);
  if (isArchive(file)) return 'Unpack it first.';
  if (/compose[^/]*\.ya?ml$/i.test(file))
    return `To test its services, name it in an adapter's field compose (docs/reference/yaml-adapter.md).`;
  if (/\.ya?ml$/i.test(file))
    return `If it is an adapter, use --adapter ${word}. If it is a plan, run: ${labCommand} test --plan ${word}`;
  if (/\.(?:scenario|json)$/i.test(file)) return `To run it: ${labCommand} replay ${word}`;
  const asAdapter = /\.[cm]?[jt]s$/.test(file) ? ` If it is an adapter, use --adapter ${word}.` : '';
  return `If it is your node, use --cmd ${shellWord(resolve(file))}.${asAdapter}`;
}

/** The search goes three folders deep, which reaches `src/raft1` in a folder that contains the repository. */
const depthMax = 3;
const choicesShown = 5;

/**
 * Finds the node by the rules of grading, which prefer a manifest, `src/raft1`, and anything to a backup.
 * @param isOptional whether the folder may have no node. A Dockerfile in a subfolder is then not taken for one.
 */
async function bestCandidates(directory: string, isOptional: boolean): Promise<readonly Candidate[]> {
  // Nothing ranks above the folder's own manifest.
  const own = await stat(join(directory, manifestName)).catch(() => undefined);
  if (own?.isFile() === true)
    return [{ kind: 'manifest', entry: { path: manifestName, kind: 'file', bytes: own.size } }];
  const entries: FolderEntry[] = [];
  // The lab's examples count only if the user names them. Otherwise one could pass in place of the user's node.
  const isHidden = (path: string): boolean => isExample(join(directory, path)) && !isExample(directory);
  const search = async (folder: string, depth: number): Promise<void> => {
    for (const entry of await readdir(join(directory, folder), { withFileTypes: true }).catch(() => [])) {
      const path = join(folder, entry.name);
      const isWanted = mayBeNode(entry.name);
      if (isClutter(entry.name) || isHidden(path) || (entry.isFile() && !isWanted)) continue;
      const file = await stat(join(directory, path)).catch(() => undefined);
      if (file?.isDirectory() === true && depth < depthMax) await search(path, depth + 1);
      if (file?.isFile() === true && isWanted) entries.push({ path, kind: 'file', bytes: file.size });
    }
  };
  await search('', 0);
  const { findCandidates, findDockerfiles } = await import('../teach/index.ts');
  const near = entries.filter(({ path }) => !isOptional || dirname(path) === '.');
  return (await findCandidates(directory, entries))[0] ?? findDockerfiles(near)[0] ?? [];
}

function severalFound(directory: string, candidates: readonly Candidate[], command: string): string {
  const folders = candidates.map(({ entry }) => join(directory, dirname(entry.path))).toSorted();
  return [
    `${resolve(directory)} contains ${folders.length} nodes. Name one, or use --reference for the lab's own:`,
    ...folders.slice(0, choicesShown).map((path) => `  ${labCommand} ${command} ${shellWord(path)}`),
  ].join('\n');
}

function isExample(path: string): boolean {
  return join(resolve(path), sep).startsWith(join(labRoot, 'examples', sep));
}

function nothingFound(directory: string, command: string): string {
  return [
    `There is no node in ${resolve(directory)}, or up to three folders below it. The lab looked for:`,
    `  ${manifestName}   says how to build and start a node; every starter has one`,
    "  raft.go         from MIT's course (it imports labrpc) or from TinyKV (it imports eraftpb)",
    '  Dockerfile      builds an image of a node',
    'Name another folder, say how your node starts, or create one:',
    `  ${labCommand} ${command} --cmd './my-node'`,
    `  ${labCommand} ${command} --image my-node:latest`,
    `  ${labCommand} new python my-raft`,
  ].join('\n');
}

/** Makes a project from a student's own files and the current plumbing of a starter. */
import { hash } from 'node:crypto';
import { chmod, lstat, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Manifest } from '../../formats/manifest.ts';
import { makeFoldersWritable } from '../../support/make-folder.ts';
import { manifestName } from '../../hosts/project/file-names.ts';
import { sourceFile } from '../../hosts/project/own-folders.ts';
import knownDigests from './plumbing-digests.json' with { type: 'json' };
import { readSource, type Starter } from './starters.ts';

export interface StarterProject {
  /** The starter's manifest, with the student's name, parts and further sources. */
  readonly manifest: Starter['manifest'];
  /** The files whose code or commands differ from those in the student's folder, or are missing there. */
  readonly replaced: readonly string[];
  /** The replaced files that no version of the lab has handed out, so that the student must have changed them. */
  readonly edited: readonly string[];
  /** Turns a copy of the student's folder into the project. */
  writeInto(copy: string): Promise<void>;
}

/** A student may add libraries to these files, so an edited one stays. */
const dependencyFiles = ['Cargo.toml', 'go.mod', 'package.json', 'Dockerfile'];

/**
 * @param folder has `starter.source`, and any other files. It may be untrusted, and is only read.
 * @param submitted the manifest in that folder, if there is one
 */
export async function starterProject(
  folder: string,
  starter: Starter,
  submitted: Manifest = starter.manifest,
): Promise<StarterProject> {
  const manifest = await projectManifest(folder, starter, submitted);
  const files = new Map([[manifestName, `${JSON.stringify(manifest, undefined, 2)}\n`]]);
  const edited = submitted.command === manifest.command ? [] : [manifestName];
  const replaced = isDeepStrictEqual(commandsOf(submitted), commandsOf(manifest)) ? [] : [manifestName];
  for (const [path, current] of await readPlumbing(starter)) {
    const found = await readSource(folder, path);
    const modules = path === 'src/main.rs' ? ownModules(found ?? '') : [];
    const rest = modules.reduce((text, line) => text?.replace(line, ''), found);
    const isEdited = rest !== undefined && rest !== current && !knownDigests.includes(plumbingDigest(rest));
    if (isEdited && dependencyFiles.includes(path)) continue;
    if (isEdited) edited.push(path);
    if (rest !== current) replaced.push(path);
    files.set(path, current + modules.join(''));
  }
  return { manifest, replaced, edited, writeInto: (copy) => replaceFiles(copy, files) };
}

/** Returns the text of each file that builds or runs the student's code, by its path. */
export async function readPlumbing({ folder, source }: Starter): Promise<Map<string, string>> {
  const paths = (await readdir(folder, { recursive: true }))
    .filter((path) => sourceFile.test(path) || path.endsWith('.options') || dependencyFiles.includes(path))
    // A build in the lab's own folder leaves generated sources there.
    .filter((path) => path !== source && !/^(?:target|node_modules|store)\b/.test(path));
  const files = new Map<string, string>();
  for (const path of paths.toSorted()) files.set(path, await readFile(join(folder, path), 'utf8'));
  return files;
}

/** `plumbing-digests.json` has the digest of every version of every file. `make golden` adds the current ones. */
export function plumbingDigest(text: string): string {
  return hash('sha256', text.trimEnd()).slice(0, 12);
}

function commandsOf({ build, command, simulation }: Manifest): unknown {
  return [build, command, simulation?.command];
}

async function projectManifest(
  folder: string,
  { manifest, source }: Starter,
  { name, parts, simulation }: Manifest,
): Promise<Starter['manifest']> {
  const sources = new Set([source]);
  for (const path of new Set(simulation?.sources))
    if ((await readSource(folder, path)) !== undefined) sources.add(path);
  return {
    ...manifest,
    name,
    ...(parts && { parts }),
    simulation: { ...manifest.simulation, sources: [...sources] },
  };
}

const ownModulesMax = 100;

/** Rust finds a file beside raft.rs only if main.rs declares it. */
function ownModules(main: string): string[] {
  return (main.match(/^(?:pub(?:\(crate\))? )?mod (?!plumbing;|raft;)\w+;\n/gm) ?? []).slice(
    0,
    ownModulesMax,
  );
}

/** Never writes through a symbolic link, which could lead out of the folder. */
async function replaceFiles(folder: string, files: ReadonlyMap<string, string>): Promise<void> {
  await chmod(folder, (await lstat(folder)).mode | 0o700);
  await makeFoldersWritable(folder);
  for (const [path, text] of files) {
    await makeRealFolder(folder, dirname(path));
    await rm(join(folder, path), { recursive: true, force: true });
    await writeFile(join(folder, path), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
}

async function makeRealFolder(root: string, path: string): Promise<void> {
  if (path === '.') return;
  await makeRealFolder(root, dirname(path));
  const folder = join(root, path);
  if ((await lstat(folder).catch(() => undefined))?.isDirectory() === true) return;
  await rm(folder, { force: true });
  await mkdir(folder);
}

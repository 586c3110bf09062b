/** Lists a user's folder, and guesses which of its files a new cluster needs. */
import type { Stats } from 'node:fs';
import { lstat, readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';

const entriesMax = 100_000;
const dataName =
  /(data|(^|[^a-z])(datadir|database|db|state|storage|volumes?|node-?\d+|wal|snapshots?|logs?|tmp|var\/lib))($|[^a-z])/i;
const settingsName = /conf|cert|tls|ssl|script|secret|\.d$/i;
const settingsFile = /\.(conf|cfg|ini|toml|hcl|ya?ml|properties|sh|pem|crt|key|cookie|env)$|^config\.json$/i;
/** Words in a flag, a variable or a file name which show that a file is read at the start. */
const inputName =
  /conf|cfg|setting|peer|member|cluster|genesis|cert|tls|auth|passw|secret|token|licen[sc]e|^-c$/i;
const sourceFile =
  /\.(py|[cm]?[jt]s|go|rs|java|jar|class|kt|scala|clj|rb|php|pl|lua|exs?|erl|beam|hs|ml|zig|c|cc|cpp|h|cs|dll|so|wasm)$/i;
const stateFile =
  /\.(wal|db|bolt|sqlite3?|snap|snapshot|sst|ldb|aof|rdb|journal|pkl)$|(^|[^a-z])(state|wal|snapshot|(raft)?log|meta(data)?)([-_\d][^.]*)?(\.(json|jsonl|dat|bin|gob|txt|ya?ml))?$|^raft.*\.(log|dat)$/i;
const stateFolder = /(^|\/)(\w+[-_])?(data|wal|snap(shot)?s?)[-_]?\w?\d*\//i;
/** Hidden files, dependencies and tests say nothing about a store. */
const unrelated = /(^|\/)(\.|(node_modules|vendor|venv|target|tests?|testdata|docs?|__\w+__)\/)/;

export interface FileEntry {
  readonly path: string;
  readonly stats: Stats;
}

/**
 * Returns `root` and everything in it, parents first. Links are followed only in `root` itself.
 * @param isWanted whether to list a path, and what it contains
 * @param mayBeUnreadable whether a folder counts as empty if it cannot be read
 */
export async function entriesOf(
  root: string,
  isWanted: (path: string) => boolean,
  mayBeUnreadable: (folder: string) => boolean,
): Promise<FileEntry[]> {
  const entries: FileEntry[] = [{ path: root, stats: await stat(root) }];
  // The iteration also visits the entries that it adds.
  for (const { path: folder, stats } of entries) {
    if (!stats.isDirectory()) continue;
    const names = await readdir(folder).catch((error: unknown) => {
      if (mayBeUnreadable(folder)) return [];
      throw error;
    });
    for (const path of names.map((name) => join(folder, name)).filter(isWanted)) {
      // A running store may delete a file at any time.
      const found = await lstat(path).catch(() => undefined);
      if (found !== undefined) entries.push({ path, stats: found });
    }
    if (entries.length > entriesMax) throw new Error(`${root} has more than ${entriesMax} files`);
  }
  return entries;
}

/** @param source relative to the Compose file */
export function isNamedLikeData(source: string, target: string): boolean {
  const paths = [source, target];
  return (
    source !== '' &&
    paths.some((path) => dataName.test(path)) &&
    !paths.some((path) => settingsName.test(basename(path)))
  );
}

/** A word of a service's command or environment, read as a path in the container. */
export interface PathReference {
  readonly path: string;
  /** The flag or the variable before it. */
  readonly label: string;
}

interface Mounted {
  readonly source: string;
  readonly target: string;
  readonly isData: boolean;
  readonly references: readonly PathReference[];
}

/**
 * Old data is never copied: a copy of a running store is inconsistent, and the nodes would get the blame.
 * @throws if the folder seems to hold both old data and other things that the nodes need
 */
export function guessCopied(mounted: Mounted, entries: readonly FileEntry[]): 'all' | string[] {
  const { source, target, isData, references } = mounted;
  const files = entries
    .filter(({ stats }) => stats.isFile())
    .map(({ path, stats }) => ({
      name: relative(source, path),
      size: stats.size,
      isExecutable: (stats.mode & 0o100) !== 0,
    }));
  const related = files.filter(({ name }) => !unrelated.test(name));
  const isSettings = (name: string): boolean =>
    settingsFile.test(basename(name)) && !stateFile.test(basename(name));
  const labelsOf = (name: string): string[] =>
    references.filter(({ path }) => path === join(target, name)).map(({ label }) => label);
  // A command may also name the file in which the node stores its data.
  const isInput = (name: string): boolean =>
    !stateFile.test(basename(name)) &&
    !stateFolder.test(name) &&
    ((target.startsWith('/etc/') && dirname(name) === '.' && name.endsWith('.json')) ||
      labelsOf(name).some((label) => inputName.test(label) || inputName.test(basename(name))));
  const hasProgram = related.some(
    ({ name, isExecutable }) => sourceFile.test(name) || (isExecutable && labelsOf(name).length > 0),
  );
  if (isData && !hasProgram)
    return files
      .filter(
        ({ name }) =>
          isInput(name) || (dirname(name) === '.' ? isSettings(name) : settingsName.test(dirname(name))),
      )
      .map(({ name }) => join(source, name));
  const old = related
    .filter(({ size }) => size > 0)
    .find(
      ({ name }) =>
        stateFile.test(basename(name)) ||
        (stateFolder.test(name) && !sourceFile.test(name) && !isSettings(name)),
    );
  if (old === undefined) return 'all';
  throw oldDataError(join(source, old.name), target);
}

/** @throws if a file that is mounted by itself seems to be old data */
export function requireNoOldData(source: string, target: string): void {
  if ([source, target].some((path) => stateFile.test(basename(path)))) throw oldDataError(source, target);
}

function oldDataError(file: string, target: string): Error {
  return new Error(
    `${file} may be the data of an earlier cluster. Empty or remove it, or list what the nodes need as "keepFiles" in the adapter. For the whole mount, add: keepFiles: [${target}]`,
  );
}

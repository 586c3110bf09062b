/**
 * Tells the lab's output from a user's files, by name and content. A list or a marker would not do: a killed call
 * leaves it incomplete, and the stores of CI artifacts drop hidden files.
 */
import { lstat, open, readdir, readlink, rm, rmdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';

/** Patterns for the first bytes of the lab's formats. */
export const signatures = {
  page: /^<!doctype html>[^]*<title>[^<]* · Raft Lab<\/title>/,
  junit: /^<\?xml[^>]*>\s*<testsuites name="raft-lab/,
  summary: /^## (?:PASS|FAIL|UNDECIDED|ERROR): /,
  reproducer: /^\{\s*"format": ?"raft-lab /,
  shrunkScenario: /^(?:shrunk #|# Saved|# Shrunk) from a failed run/m,
} as const;

/** The start of the name of a run, or of a report of `verify`. */
export const datedName = /^\d{8}T\d{6}-/;

/** For a file without a format of its own: it is the lab's if its folder has the lab's `node.json` or `plan.json`. */
const besideRecord = 'beside a record';
const anyContent = /^/;

/** The end of the path of each file that the lab writes, and how its content begins. The first row that matches counts. */
const kinds: readonly (readonly [path: RegExp, content: RegExp | typeof besideRecord])[] = [
  [/\/(?:report|verify|findings|failure|api|rules|step-[\d.]+)\.html$/, signatures.page],
  [/\/junit\.xml$/, signatures.junit],
  [/\/summary\.md$/, signatures.summary],
  [/\/(?:api|rules|\.exit-code)\.json$/, /^\{\s*"exitCode"/],
  [/\/verify\.json$/, /^\{\s*"verdict"/],
  [/\/steps\.json$/, /^\{(?:"(?:[^"\\]|\\.)*":\{(?:\}|"[^"]+":"(?:passed|skipped)")|\})/],
  [/\/node\.json$/, /^\{\s*"version": ?\d+,\s*"cluster"/],
  [/\/plan\.json$/, /^\{\s*"version": ?\d+,[^]*"(?:seed|nodes)"/],
  [/\/results\.json$/, /^\{\s*"version": ?\d+,\s*"run"/],
  [/\/(?:history\.jsonl|failed\.scenario|recording\.json\.gz)$/, besideRecord],
  [/\/nodes\/(?:(?:n\d+|toxiproxy|setup-[^/]+)\.log|messages\.jsonl(?:\.draft)?)$/, anyContent],
  [/-verify(?:-\d+)*\/\d+-[^/]+\/nodes\/[^/]+\.log$/, anyContent],
  [/\/last-failures\/[^/]+\.(?:json|rerun)$/, anyContent],
  [/\/(?:reproducer|step-\d[\w.]*)\.json$/, signatures.reproducer],
  [
    /\/(?:conformance|crash-points|course-tests|later-items|rules(?:-[^/]+)?)\/[^/]+\.json$/,
    signatures.reproducer,
  ],
  [/-verify(?:-\d+)*\/\d+-[^/]+\/[^/]+\.json$/, signatures.reproducer],
];

const headBytes = 4_096;

/** Returns the first bytes of a regular file, or undefined if there is none that can be read. */
export async function headOf(file: string): Promise<string | undefined> {
  try {
    if (!(await lstat(file)).isFile()) return undefined;
    await using handle = await open(file);
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(headBytes), 0, headBytes, 0);
    return buffer.toString('utf8', 0, bytesRead);
  } catch {
    return undefined;
  }
}

/** `in the way` is a user's file or folder under a name that the lab writes. */
type Ownership = 'absent' | 'lab' | 'user' | 'in the way';

export async function ownershipOf(path: string): Promise<Ownership> {
  const stats = await lstat(path).catch(() => undefined);
  if (stats === undefined) return 'absent';
  const absolute = resolve(path);
  const content = kinds.find(([pattern]) => pattern.test(absolute))?.[1];
  if (content === undefined) return 'user';
  const head = await headOf(path);
  if (head === undefined) return 'in the way';
  // A power cut or a full disk leaves empty files.
  const isOwn =
    head === '' || (content === besideRecord ? await hasRecord(dirname(path)) : content.test(head));
  return isOwn ? 'lab' : 'in the way';
}

async function hasRecord(folder: string): Promise<boolean> {
  const records = await Promise.all(
    ['node.json', 'plan.json'].map((name) => ownershipOf(join(folder, name))),
  );
  return records.includes('lab');
}

/** The output of a stage is less deep than this. A user's folder of the same name may be huge. */
const depthMax = 6;

interface Contents {
  readonly files: { readonly path: string; readonly ownership: Ownership }[];
  /** Children come before their parents. */
  readonly folders: string[];
}

/** Lists a file, or a folder with all that is in it. Follows no symlink below `path`. */
export async function contentsOf(path: string): Promise<Contents> {
  const contents: Contents = { files: [], folders: [] };
  const visit = async (each: string, isFolder: boolean, depth: number): Promise<void> => {
    const ownership = await ownershipOf(each);
    const mayEnter = isFolder && ownership === 'user' && depth < depthMax;
    const entries = mayEnter
      ? await readdir(each, { withFileTypes: true }).catch(() => undefined)
      : undefined;
    if (entries === undefined) {
      if (ownership !== 'absent') contents.files.push({ path: each, ownership });
      return;
    }
    for (const entry of entries) await visit(join(each, entry.name), entry.isDirectory(), depth + 1);
    contents.folders.push(each);
  };
  await visit(path, true, 0);
  return contents;
}

/** Deletes what the lab wrote at `path`, and the folders that are then empty. A user's files stay. */
export async function removeLabFiles(path: string): Promise<void> {
  const { files, folders } = await contentsOf(path);
  const own = files.filter(({ ownership }) => ownership === 'lab').map((file) => file.path);
  // The records go last, because they identify what an interrupted removal leaves.
  const isRecord = (file: string): number => Number(/\/(?:node|plan)\.json$/.test(file));
  for (const file of own.toSorted((a, b) => isRecord(a) - isRecord(b))) await rm(file, { force: true });
  for (const folder of folders) await rmdir(folder).catch(() => undefined);
}

/** Whether `path` is the lab's link to a run, or the folder or the text file into which a copy has turned that link. */
export async function isRunLink(path: string): Promise<boolean> {
  const target = (await readlink(path).catch(() => undefined)) ?? (await headOf(path));
  if (target !== undefined) return target === '' || (datedName.test(target) && /^[^/\n]+\n?$/.test(target));
  const { files, folders } = await contentsOf(path);
  return folders.length > 0 && files.every(({ ownership }) => ownership === 'lab');
}

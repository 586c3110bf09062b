/** Collects the loose files of one student into a folder, under their original names. */
import { fileOf, type ClassEntry } from './class-entries.ts';
import { isManifest } from '../../../hosts/project/file-names.ts';
import { areOrdered, nameBeforeResubmission } from './lms-names.ts';
import { areVersions, isGoFile, readGoFile, type GoFile } from '../../sources/raft-sources.ts';
import type { Reading } from './selection.ts';
import { hasStarterExtension, isHandedOut, starterLanguageOf } from './starter-files.ts';
import { stageFiles, type StagedFile } from './staging.ts';

interface Gathered {
  readonly directory: string;
  /** The student's files that were copied into `directory`, keyed by their name there. */
  readonly used: ReadonlyMap<string, ClassEntry>;
  /** The files that are still as they were handed out. */
  readonly unchanged: readonly ClassEntry[];
}

interface LooseFile extends GoFile, Omit<StagedFile, 'as'> {
  readonly loose: ClassEntry;
}

/** @param files sorted newest first; only the newest version of each file that the student has changed is used */
export async function gatherFiles(files: readonly ClassEntry[], { staging }: Reading): Promise<Gathered> {
  const staged = new Map<string, StagedFile>();
  const used = new Map<string, ClassEntry>();
  const sources: LooseFile[] = [];
  const all: LooseFile[] = [];
  for (const loose of files) all.push(await readLooseFile(loose));
  const unchanged = all.filter(({ text }) => isHandedOut(text));
  const isStarterFile = ({ path, text }: LooseFile): boolean => starterLanguageOf(path, text) !== undefined;
  const replaces = (newer: LooseFile, older: LooseFile): boolean =>
    areOrdered(newer.loose.upload, older.loose.upload) &&
    (isStarterFile(older) ? isStarterFile(newer) : areVersions(older, newer));
  for (const file of [...all.filter((each) => !unchanged.includes(each)), ...unchanged]) {
    const { loose, directory, entry, path: uploaded } = file;
    const original = usableName(loose.upload && nameBeforeResubmission(loose.upload), loose);
    if (isManifest(original) && [...staged.keys()].some(isManifest)) continue;
    let names = [original, uploaded].filter((name) => !staged.has(name));
    if (isGoFile(original) || isStarterFile(file)) {
      if (sources.some((newer) => replaces(newer, file))) continue;
      sources.push(file);
      // Store such a file under one name only, because both copies would be compiled. Other files are stored
      // under two names, since `part-1.py` could be the real name or a resubmission of `part.py`.
      names = names.slice(0, 1);
    }
    for (const as of names) {
      staged.set(as, { directory, entry, as });
      used.set(as, loose);
    }
  }
  return {
    directory: await stageFiles([...staged.values()], staging),
    used,
    unchanged: unchanged.map(({ loose }) => loose),
  };
}

async function readLooseFile(loose: ClassEntry): Promise<LooseFile> {
  const { directory, entry } = await fileOf(loose);
  const path = usableName(loose.upload?.file, loose);
  const text = hasStarterExtension(path) ? (await readGoFile(directory, entry)).text : '';
  return { loose, directory, entry, path, text };
}

function usableName(file: string | undefined, { name }: ClassEntry): string {
  return file === undefined || /^\.{0,2}$/.test(file) ? name : file;
}

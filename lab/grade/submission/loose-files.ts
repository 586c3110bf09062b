/** Collects the loose files of one student into a folder, under their original names. */
import { fileOf, type ClassEntry } from './class-entries.ts';
import { isManifest } from '../../prepare/file-names.ts';
import { nameBeforeResubmission } from './lms-names.ts';
import { areVersions, isGoFile, readGoFile, type GoFile } from '../../prepare/raft-sources.ts';
import { stageFiles, type StagedFile } from './staging.ts';

interface Gathered {
  readonly directory: string;
  /** The student's files that were copied into `directory`, keyed by their name there. */
  readonly used: ReadonlyMap<string, ClassEntry>;
}

/** @param files sorted newest first; only the newest version of each file is used */
export async function gatherFiles(files: readonly ClassEntry[], staging: string): Promise<Gathered> {
  const staged = new Map<string, StagedFile>();
  const used = new Map<string, ClassEntry>();
  const sources: GoFile[] = [];
  for (const loose of files) {
    const { directory, entry } = await fileOf(loose);
    const uploaded = usableName(loose.upload?.file, loose);
    const original = usableName(loose.upload && nameBeforeResubmission(loose.upload), loose);
    if (isManifest(original) && [...staged.keys()].some(isManifest)) continue;
    let names = [original, uploaded].filter((name) => !staged.has(name));
    if (isGoFile(original)) {
      const source = { ...(await readGoFile(directory, entry)), path: uploaded };
      if (sources.some((newer) => areVersions(source, newer))) continue;
      sources.push(source);
      // Store a Go file under one name only, because Go would compile both copies. Other files are stored
      // under two names, since `part-1.py` could be the real name or a resubmission of `part.py`.
      names = names.slice(0, 1);
    }
    for (const as of names) {
      staged.set(as, { directory, entry, as });
      used.set(as, loose);
    }
  }
  return { directory: await stageFiles([...staged.values()], staging), used };
}

function usableName(file: string | undefined, { name }: ClassEntry): string {
  return file === undefined || /^\.{0,2}$/.test(file) ? name : file;
}

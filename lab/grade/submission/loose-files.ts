/** Gathers the loose files of one student into a folder, under the names that the student gave them. */
import { fileOf, type ClassEntry } from './class-entries.ts';
import { isManifest } from './file-names.ts';
import { nameBeforeResubmission } from './lms-names.ts';
import { areVersions, isGoFile, readGoFile, type GoFile } from './raft-sources.ts';
import { stageFiles, type StagedFile } from './staging.ts';

interface Gathered {
  readonly directory: string;
  /** The entries of the class by their names in `directory`. */
  readonly used: ReadonlyMap<string, ClassEntry>;
}

/** @param files the newest first; of two versions of a file, the older is left out */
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
      // `part-1.py` may be the student's own name for a file, so it gets both names. Go would compile both.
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

/** Classifies files and folders by their names. */

export const manifestName = 'raft-lab.json';

/** Folders that tools create. They are not part of a submission. */
export const leftOut: readonly string[] = ['.git', '__pycache__'];

export function isLeftOut(name: string): boolean {
  return leftOut.includes(name);
}

const clutter =
  /^(?:\..*|__MACOSX|__pycache__|node_modules|Thumbs\.db|desktop\.ini|\$RECYCLE\.BIN|System Volume Information|lost\+found)$/is;

/** Whether an entry is hidden, or made by an operating system or a tool. */
export function isClutter(name: string): boolean {
  return clutter.test(name);
}

const archiveExtension = /\.(?:zipx?|rar|7z|tar|tgz|tbz2?|txz|(?:tar\.)?(?:gz|bz2|xz|zst|lz|lzma))$/i;

/**
 * Returns whether the name has an archive extension. This includes formats that the lab cannot unpack, such
 * as .rar, so that those submissions are reported rather than ignored.
 */
export function isArchive(name: string): boolean {
  return archiveExtension.test(name);
}

/** Strips an archive or `.go` extension. Other dots are part of the name, as in `first.last`. */
export function stemOf(name: string): string {
  return name.replace(isArchive(name) ? archiveExtension : /\.go$/i, '');
}

/** Words that mark a backup, in several languages. */
const backupWord =
  /(?:^|[^a-z])(?:old|bak|backups?|copy|copie|copia|kopie|orig|prev|previous)(?:[^a-z]|$)|~$|副本|备份|コピー/i;

/** Whether a folder or an archive is named like a backup: `old`, `raft copy`, `raft.bak`, `raft (1).zip`. */
export function isBackup(name: string): boolean {
  return isCalledOld(name) || /\(\d+\)$/.test(stemOf(name));
}

/** Whether a word in a name calls it a backup. A number does not: a browser gives it to the later download. */
export function isCalledOld(name: string): boolean {
  return backupWord.test(stemOf(name));
}

/** Returns 2 for `raft (2).zip` and for a path inside `raft (2)`, and 0 for the first download. */
export function downloadNumber(path: string): number {
  return Number([...path.matchAll(/\((\d{1,3})\)/g)].at(-1)?.[1] ?? 0);
}

/** The suffixes that browsers and file managers append to the name of a duplicate file. */
const copySuffix = /(?: ?\(\d+\)|(?: -)? (?:copy|副本|コピー)(?: \d+)?|[-_. ](?:old|bak|backup|copy)){1,3}$/i;

/**
 * Returns a key that is equal for names that differ only in case, Unicode normalization, archive type or copy
 * suffix.
 */
export function looseKey(name: string): string {
  return stemOf(name).normalize('NFKC').toLowerCase().replace(copySuffix, '');
}

/** Returns the intended file name: `raft.go` for `Raft (1).go`, `raft-2.go` and `raft.go.txt`. */
export function intendedName(name: string): string {
  const [, stem = name, extension = ''] = /^(.+?)(\.\w+)(?:\.txt|\.rtf|\2)?$/is.exec(name) ?? [];
  return `${stem.replace(copySuffix, '').replace(/[- ]\d+$/, '')}${extension}`.toLowerCase();
}

/**
 * Whether a file is the manifest `raft-lab.json`, or a misnamed one such as `Raft-Lab.json`,
 * `raft-lab.json.txt` or `raft_lab (1).json`.
 */
export function isManifest(name: string): boolean {
  return /^raft[-_ ]?lab\.json$/.test(intendedName(name));
}

/** Whether a file is a `Dockerfile`, also if an editor has changed its case or added `.txt`. */
export function isDockerfile(name: string): boolean {
  return /^dockerfile(?:\.txt)?$/i.test(name);
}

const shownMax = 5;

/** Joins the first few names for use in a message. */
export function someNames(names: readonly string[]): string {
  const more = names.length > shownMax ? ` and ${names.length - shownMax} more` : '';
  return `${names.slice(0, shownMax).join(', ')}${more}`;
}

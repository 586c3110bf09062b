/** `make clean`: deletes the runs and reports in `store`. Grades stay, and so do the user's files. */
import { lstat, readdir, rm, rmdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { contentsOf, headOf, removeLabFiles } from '../lab/support/lab-files.ts';
import { latestLink, removeLatest } from '../lab/support/results-folder.ts';

const store = 'store';
const namesInStore = (): Promise<string[]> => readdir(store).catch(() => []);
/** The runs in a folder of grades are their evidence. */
const marksGrades = (path: string): boolean => ['journal.jsonl', 'grades.csv'].includes(basename(path));

const names = await namesInStore();
if (!names.some(marksGrades)) {
  if (names.includes(latestLink)) await removeLatest(store);
  for (const path of (await namesInStore()).map((name) => join(store, name))) {
    const { files } = await contentsOf(path);
    const isSymlink = (await lstat(path)).isSymbolicLink();
    if (!isSymlink && !files.some((file) => marksGrades(file.path))) await removeLabFiles(path);
  }
}

const gitignore = join(store, '.gitignore');
const isIgnored = (await headOf(gitignore)) === '*\n';
const kept = (await namesInStore()).filter((name) => name !== '.gitignore' || !isIgnored);
if (kept.length > 0) console.log(`Kept in ${store}: ${kept.join(', ')}`);
else if (names.length > 0) {
  await rm(gitignore, { force: true });
  await rmdir(store).catch(() => undefined);
}

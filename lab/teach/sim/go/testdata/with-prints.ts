import { writeFile } from 'node:fs/promises';
import { sourcesIn } from '../../../raftgo/course-folder.ts';

/** Adds a line after each call of `Lock` in a solution. It prints the time, a new map and a number. */
export async function addPrints(folder: string): Promise<void> {
  const print = 'addedLog.Printf("locked %v %.3f", map[string]int{"a": 1, "b": 2}, 1.5)';
  for (const { path, text } of await sourcesIn(folder)) {
    const printing = text.replaceAll(/^\s*[\w.]+\.Lock\(\)$/gm, (lock) => `${lock}\n${print}`);
    if (printing !== text)
      await writeFile(path, printing.replace(/^package \w+/m, '$&; import addedLog "log"'));
  }
}

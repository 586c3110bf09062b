/** The starters of earlier releases did not load all of a student's files again for each node. */
const formerLoaders = [
  { language: 'python', path: 'simulation/loader.py', missed: /\// },
  { language: 'typescript', path: 'simulation/main.ts', missed: /(?<!\.ts)$/ },
];

/** A student's folder, compared with today's starter for a language. */
export interface StarterCopy {
  /** Whether the folder has this file of the starter, but with another text. */
  differsIn(language: string, path: string): Promise<boolean>;
  /** Returns the source files that the student has added. */
  addedPaths(language: string): Promise<readonly string[]>;
}

/** Whether an earlier loader would let one of the student's files keep its state from one node to the next. */
export async function loaderMissesFiles(copy: StarterCopy): Promise<boolean> {
  for (const { language, path, missed } of formerLoaders)
    if (await copy.differsIn(language, path))
      return (await copy.addedPaths(language)).some((added) => missed.test(added));
  return false;
}

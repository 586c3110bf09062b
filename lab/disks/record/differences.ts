import { zeroPage, type DirectoryEntry, type DirectoryState, type FileState } from './directory-state.ts';

interface Difference {
  readonly path: string;
  /** Set if both states have a file of the same length at the path, and only some of its pages differ. */
  readonly contents?: {
    readonly recorded: DirectoryEntry;
    readonly real: FileState;
    readonly pages: number[];
  };
}

const compared = ['type', 'length', 'target', 'mode'] as const;

/** Returns the paths at which the real directory differs from the recorded one. */
export function differencesOf(recorded: DirectoryState, real: DirectoryState): Difference[] {
  const unmatched = new Map(real.list().map(({ path, file }) => [path, file]));
  const differences = recorded.list().flatMap((entry): Difference[] => {
    const { path, file } = entry;
    const other = unmatched.get(path);
    unmatched.delete(path);
    if (other === undefined || compared.some((field) => other[field] !== file[field])) return [{ path }];
    const pages = [...new Set([...file.pages.keys(), ...other.pages.keys()])].filter(
      (page) => !(file.pages.get(page) ?? zeroPage).equals(other.pages.get(page) ?? zeroPage),
    );
    return pages.length === 0 ? [] : [{ path, contents: { recorded: entry, real: other, pages } }];
  });
  return [...differences, ...[...unmatched.keys()].map((path) => ({ path }))];
}

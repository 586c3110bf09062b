import type { Solution } from './content.ts';

/** Returns the starter, and then the student's file after each solution. */
export function solvedSources(starter: string, solutions: readonly Solution[]): string[] {
  const sources = [starter];
  for (const { patch } of solutions) sources.push(applyPatch(sources.at(-1) ?? '', patch));
  return sources;
}

/** Applies a unified diff of one file. Like `git apply`, it finds a hunk that has moved. */
function applyPatch(source: string, patch: string): string {
  let [done, rest] = ['', source];
  for (const hunk of patch.split(/^@@.*\n/m).slice(1)) {
    const before = hunk.replaceAll(/^\+.*\n|^./gm, '');
    const at = rest.indexOf(before);
    if (at < 0) throw new Error(`a solution does not apply:\n${hunk}`);
    done += rest.slice(0, at) + hunk.replaceAll(/^-.*\n|^./gm, '');
    rest = rest.slice(at + before.length);
  }
  return done + rest;
}

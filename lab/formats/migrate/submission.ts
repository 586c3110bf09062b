/** Keeps the submissions that earlier releases handed out or graded recognizable. */
import { hash } from 'node:crypto';
import { basename } from 'node:path';

/** The student's file in the starters that had no folder `plumbing` yet. */
export const formerStarterSources: readonly string[] = [
  'main.go',
  'Node.java',
  'node.py',
  'src/main.rs',
  'node.ts',
];

/** A file that could define a submission's node. */
interface Candidate {
  readonly kind: string;
  readonly entry: { readonly path: string };
}

/**
 * Returns the digest under which grades and overrides name a course's Raft. That is normally the digest of the content.
 *
 * The first releases graded the least deeply nested raft.go, or the one with the best name. For any other `chosen`
 * file, its path is added to the digest, so that what was stored for the wrong file does not apply.
 */
export function storedDigest(content: string, chosen: string, candidates: readonly Candidate[]): string {
  const depthOf = (path: string): number => path.split('/').length;
  const isLeastDeep = candidates.every(
    ({ entry: { path } }) => basename(path) !== 'raft.go' || depthOf(path) >= depthOf(chosen),
  );
  const isFirstByName = candidates.find(({ kind }) => kind !== 'archive')?.entry.path === chosen;
  return isLeastDeep && isFirstByName ? content : hash('sha256', content + chosen).slice(0, content.length);
}

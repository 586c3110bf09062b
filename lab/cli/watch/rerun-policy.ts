/**
 * Decides which changes restart `verify --watch`. A file does not show who wrote it: the user, the build or a node.
 * So a doubtful change restarts the run once, and a file that changes again in the restarted run counts as output.
 */
import { sourceFile } from '../../hosts/project/own-folders.ts';
import type { SourceDigests } from './watch-sources.ts';

/** `built` and `ended` are the moments after the build and after the run. */
export type RunPhase = 'building' | 'built' | 'testing' | 'ended' | 'idle';

/** How many runs in a row a file may restart, if the user is known to edit it. */
const editedRestartsMax = 5;

export class RerunPolicy {
  /** The files that changed during the current run without restarting it, although the user may have saved them. */
  readonly ignored = new Set<string>();
  #baseline = new Map<string, string>();
  readonly #edited = new Set<string>();
  readonly #outputs = new Set<string>();
  /** The files that first appeared during a run. */
  readonly #created = new Set<string>();
  /** How many runs each file has restarted, since the last run that ended or that the user certainly restarted. */
  readonly #restarts = new Map<string, number>();

  /** Accepts the files as they are when a run starts. */
  startRun(sources: SourceDigests): void {
    this.ignored.clear();
    this.#baseline = new Map(sources);
  }

  needsRerun(sources: SourceDigests, phase: RunPhase): boolean {
    // Letting the second build finish reveals all files that it writes.
    if (phase === 'building' && this.#restarts.size > 0) return false;
    const changed = this.#takeChanges(sources, phase);
    const saved = changed.filter(
      (path) =>
        phase === 'idle' ||
        (phase === 'ended' && !this.#outputs.has(path)) ||
        (phase === 'testing' && sourceFile.test(path) && !this.#created.has(path)),
    );
    for (const path of saved) {
      this.#edited.add(path);
      this.#outputs.delete(path);
      this.#created.delete(path);
    }
    if (saved.length > 0 || phase === 'idle') this.#restarts.clear();
    if (saved.length > 0) return true;
    if (changed.some((path) => this.#mayBeSaved(path))) {
      for (const path of changed) this.#restarts.set(path, (this.#restarts.get(path) ?? 0) + 1);
      return true;
    }
    for (const path of changed) {
      this.#outputs.add(path);
      if (sourceFile.test(path) || !this.#created.has(path)) this.ignored.add(path);
    }
    return false;
  }

  #takeChanges(sources: SourceDigests, phase: RunPhase): string[] {
    const changed = [...new Set([...this.#baseline.keys(), ...sources.keys()])]
      .filter((path) => this.#baseline.get(path) !== sources.get(path))
      // A build may delete files, and then write the same ones again.
      .filter((path) => phase !== 'building' || (this.#baseline.has(path) && sources.has(path)));
    for (const path of changed) {
      const digest = sources.get(path);
      if (!this.#baseline.has(path) && !this.#edited.has(path)) this.#created.add(path);
      if (digest === undefined) this.#baseline.delete(path);
      else this.#baseline.set(path, digest);
    }
    return changed;
  }

  #mayBeSaved(path: string): boolean {
    if (this.#outputs.has(path)) return false;
    // Each run may create files with new names.
    if (this.#created.has(path)) return sourceFile.test(path) && this.#restarts.size === 0;
    return (this.#restarts.get(path) ?? 0) < (this.#edited.has(path) ? editedRestartsMax : 1);
  }
}

/** A small test within a test: a mistake that was found once stays mended. */
import type { Skip } from '../support/check-outcome.ts';
import { replayReproducer as replayAgainst } from '../conformance/reproducer/replay.ts';
import { renderPlay, renderSteps } from '../conformance/report/render-reproducer.ts';
import { readReproducer, type Reproducer } from '../conformance/reproducer/reproducer.ts';
import { toStoredReplayResult, type StoredReplayResult } from '../conformance/runner/stored-result.ts';
import { withLoneNode, type ConformanceSettings } from './ask-rules.ts';

/** The result of a small test, for `toPassReproducer`. */
export class ReproducerResult {
  readonly #test: Reproducer;
  readonly #play: StoredReplayResult;
  readonly #report: string;

  constructor(test: Reproducer, play: StoredReplayResult, report: string) {
    this.#test = test;
    this.#play = play;
    this.#report = report;
  }

  /** `failed` if the node still has the bug, and `inconclusive` if the steps could not be run. */
  get outcome(): 'passed' | 'failed' | 'inconclusive' {
    return ({ kept: 'passed', broken: 'failed', undecided: 'inconclusive' } as const)[this.#play.outcome];
  }

  /** @deprecated Use `outcome`. */
  get verdict(): StoredReplayResult['outcome'] {
    return this.#play.outcome;
  }

  /** Why a step could not run, if so. The verdict is then `undecided`, which fails `toPassReproducer`. */
  get skipped(): Skip | undefined {
    return this.#play.outcome === 'undecided' ? this.#play.skipped : undefined;
  }

  toString(): string {
    return `${renderSteps(this.#test)}\n${this.#report}`;
  }
}

/**
 * Plays a file of `raft-lab shrink` to the node, which has to list the feature `rpc` (docs/rpc.md).
 * @throws LabError `usage` if the lab cannot read the file, or the node lacks a feature that a step needs
 */
export async function replayReproducer(
  file: string,
  settings: Omit<ConformanceSettings, 'only'> = {},
): Promise<ReproducerResult> {
  const test = await readReproducer(file);
  const play = await withLoneNode(settings, (node, signal) => replayAgainst(test, node, { signal }));
  return new ReproducerResult(test, toStoredReplayResult(play), renderPlay(play, play.ms));
}

/** Reads the benchmark's figures from what `verify` has written. An earlier lab lacks some of them. */
import { parseJson } from '../../lab/support/parse-json.ts';

interface Work {
  readonly scenarios: { readonly planned: number; readonly ran: number };
  readonly episodes: number;
  readonly clusters: number;
  readonly setupMs: number;
}

interface VerifyJson {
  readonly stages?: readonly {
    readonly name: string;
    readonly summary?: string;
    readonly expectedFailures?: number;
    readonly work?: Work;
  }[];
  readonly failure?: { readonly headline: string } | null;
}

export interface Figures {
  /** False if `verify` ended without its JSON, and so without a verdict. */
  readonly hasVerdict: boolean;
  /** Why it did not pass. */
  readonly headline: string | undefined;
  readonly expectedFailures: number;
  readonly scenarios: Work['scenarios'] | undefined;
  readonly episodes: number | undefined;
  readonly clusters: number | undefined;
  readonly setupMs: number | undefined;
  /** Summed over the stages, like `snapshotInstalls`. */
  readonly membershipChanges: number | undefined;
  readonly snapshotInstalls: number | undefined;
}

/** @param summary the text of `summary.md`, because the JSON does not say what the clusters survived */
export function readFigures(json: string, summary: string): Figures {
  const { stages = [], failure } = (parseJson(json) ?? {}) as VerifyJson;
  // The stage `search` has its former name in JSON.
  const search = stages.find(({ name }) => name === 'simulation' || name === 'search');
  const survived = summary.match(/\bsurvived \d.*/g)?.join('\n') ?? '';
  return {
    hasVerdict: stages.length > 0,
    headline: failure?.headline,
    expectedFailures: stages.reduce((sum, { expectedFailures = 0 }) => sum + expectedFailures, 0),
    scenarios: search?.work?.scenarios,
    episodes: search?.work?.episodes ?? countIn(search?.summary ?? '', 'episodes? passed'),
    clusters: search?.work?.clusters,
    setupMs: search?.work?.setupMs,
    membershipChanges: countIn(survived, 'membership change'),
    snapshotInstalls: countIn(survived, 'snapshot install'),
  };
}

/** Sums the numbers that precede the words. Returns undefined if there is none. */
function countIn(text: string, words: string): number | undefined {
  const counts = [...text.matchAll(new RegExp(`(\\d[\\d,]*) ${words}`, 'g'))];
  if (counts.length === 0) return undefined;
  return counts.reduce((sum, [, count = '']) => sum + Number(count.replaceAll(',', '')), 0);
}

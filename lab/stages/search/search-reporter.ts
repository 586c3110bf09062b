/** Says how far a search on real clusters is, and what it has done. */
import type { CheckResult } from '../../check/check-result.ts';
import { countOf } from '../../support/count-of.ts';
import type { ClusterPool } from '../pool/cluster-pool.ts';
import type { StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import type { Agenda } from './agenda.ts';
import type { ClusterRunner } from './cluster-runner.ts';
import { concludeWork, scenarioCounts } from './conclude-work.ts';
import type { Episodes } from './episodes.ts';
import type { SearchTime } from './search-time.ts';
import type { SearchEvidence } from './tally.ts';

interface Parts {
  readonly pool: ClusterPool;
  readonly runner: ClusterRunner;
  readonly episodes: Episodes;
  readonly time: SearchTime;
}

const serialNote =
  'Two clusters of this node did not start side by side, so the search ran one at a time. Look for a fixed port, address or path in its command.';

export class SearchReporter {
  readonly #parts: Parts;
  readonly #context: StageContext;

  constructor(parts: Parts, context: StageContext) {
    this.#parts = parts;
    this.#context = context;
  }

  showProgress(): void {
    const { pool, runner, episodes, time } = this.#parts;
    const { agenda, position } = runner;
    if (agenda === undefined) {
      this.#context.onProgress?.(`first cluster: ${position ?? 'starting nodes'}`);
      return;
    }
    const { scenarios, others } = agenda.begun;
    const done =
      scenarios < agenda.core.length
        ? `scenario ${scenarios} of ${agenda.core.length}`
        : `random scenario ${others}`;
    const rest = Object.entries(episodes.counts).map(([word, count]) =>
      count === 0 ? '' : `, ${count} ${word}`,
    );
    const waiting = agenda.owed === 0 && !time.allows('episode', 'ending') && position !== undefined;
    this.#context.onProgress?.(
      waiting
        ? `${countOf(pool.running, 'cluster')} left: ${position}`
        : `${done}${rest.join('')}, on ${countOf(pool.running, 'cluster')}; ${describeRest(agenda, time)}`,
    );
  }

  annotate(result: StageResult<SearchEvidence>): StageResult<SearchEvidence> {
    const { pool, runner, episodes, time } = this.#parts;
    const { agenda, started: clusters } = runner;
    if (agenda === undefined) return result;
    const work = {
      scenarios: scenarioCounts(agenda),
      episodes: agenda.episodes,
      clusters,
      setupMs: Math.round(time.setupMs ?? 0),
    };
    if (result.evidence.runs.length > 0) return { ...result, work };
    const concluded = this.#conclude(result, agenda);
    return {
      ...concluded,
      work,
      checks: [...concluded.checks, ...[...agenda.unfitSizes].map(unfitSize)],
      survived: episodes.reach.survived(result.evidence.examined.operations ?? 0),
      notes: [Object.values(episodes.advice), whyFewClusters(pool) ?? []].flat(),
    };
  }

  #conclude(result: StageResult<SearchEvidence>, agenda: Agenda): StageResult<SearchEvidence> {
    const { pool, time } = this.#parts;
    const howMany =
      pool.isSerial || pool.peak === 1 ? 'one at a time' : `on up to ${pool.peak} clusters at once`;
    if (agenda.core.length === 0)
      return result.evidence.passed === 0 ? result : { ...result, summary: `${result.summary}, ${howMany}` };
    const wasCut = time.isLimited && agenda.abandoned.size === 0 && agenda.owed > 0;
    return concludeWork(result, agenda, { pool: howMany, wasCut, whyFew: whyFewClusters(pool) });
  }
}

/** Without a limit, the search ends when both its work and its time are done. */
function describeRest({ owed }: Agenda, { isLimited, leftMs }: SearchTime): string {
  if (owed > 0 && !isLimited) return `at least ${owed} more to begin`;
  return leftMs > 0 ? `${Math.ceil(leftMs / 1_000)} s left` : 'waiting for their runs to end';
}

function whyFewClusters({ isSerial, limitedBy }: ClusterPool): string | undefined {
  if (isSerial) return serialNote;
  return limitedBy && `The search ran fewer clusters at once because of ${limitedBy}.`;
}

function unfitSize(size: number): CheckResult {
  return {
    name: countOf(size, 'voter'),
    outcome: 'skipped',
    cause: 'feature',
    reason: 'no cluster of that size formed',
    remedy: 'If the node should support it, find the cause with test --nodes.',
  };
}

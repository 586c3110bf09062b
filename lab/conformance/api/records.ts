/**
 * Collects observations across all checks, such as content types and `/status` values. The checks that run
 * last evaluate these observations.
 */
import type { NodeExit } from '../../cluster/cluster.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { jsonObjectOf, responseOf, type Exchange } from './exchange.ts';
import { isMaybe, isUnknown, problemTypeOf } from './expectations.ts';

const monotonicFields = {
  /** Status fields that never decrease while a process runs. */
  withinIncarnation: ['term', 'commitIndex', 'appliedIndex', 'snapshotIndex'],
  /** Status fields that do not decrease across restarts either. */
  acrossRestarts: ['term', 'snapshotIndex'],
} as const;

/** How many exchanges to show when a node crashes or hangs during a check. */
const latestMax = 2;

interface Decrease {
  readonly field: string;
  readonly before: Exchange;
  readonly after: Exchange;
}

/** The comparisons of `/status` values with earlier values from the same node. */
export interface Comparisons {
  count: number;
  firstDecrease?: Decrease;
}

export class Records {
  readonly exits: NodeExit[] = [];
  /** How many of the exits have failed a check. */
  exitsReported = 0;
  /** The first error response whose content type was not `application/problem+json`. */
  mislabelledProblem: Exchange | undefined;
  /** The first 200 response with a JSON body whose content type was not `application/json`. */
  mislabelledSuccess: Exchange | undefined;
  /** The number of requests that timed out. */
  timeouts = 0;
  responses = 0;
  /** How many successful responses, and how many error responses, had their content type checked. */
  jsonResponses = 0;
  problemResponses = 0;
  readonly comparisons: Record<keyof typeof monotonicFields, Comparisons> = {
    withinIncarnation: { count: 0 },
    acrossRestarts: { count: 0 },
  };
  readonly #checkExchanges: Exchange[] = [];
  readonly #latest = new Map<
    NodeId,
    { readonly exchange: Exchange; readonly isOfThisIncarnation: boolean }
  >();

  /** The first exit that has not failed a check yet. It may have happened before the current check. */
  get newExit(): NodeExit | undefined {
    return this.exits[this.exitsReported];
  }

  /** The last exchanges of the current check, excluding `GET /status`. */
  get latestOfCheck(): readonly Exchange[] {
    return this.#checkExchanges.slice(-latestMax);
  }

  /** The last status of each node that has reported one. */
  get latestStatuses(): readonly Exchange[] {
    return [...this.#latest.values()].map(({ exchange }) => exchange);
  }

  /** Whether a write of the current check has an unknown outcome, and may therefore take effect at any time. */
  get hasPendingWrite(): boolean {
    return this.#checkExchanges.some(
      (exchange) =>
        exchange.request.method !== 'GET' &&
        exchange.request.path.startsWith('/registers/') &&
        isUnknown(exchange),
    );
  }

  /** Returns the current check's writes to the register of this exchange, except those that were refused. */
  possibleWrites({ request: { path } }: Exchange): Exchange[] {
    const keyOf = (own: string): string | undefined => own.split('/')[2];
    return this.#checkExchanges.filter(
      (exchange) =>
        exchange.request.method !== 'GET' &&
        keyOf(exchange.request.path) === keyOf(path) &&
        (isMaybe(exchange) || (responseOf(exchange)?.status ?? 200) === 200),
    );
  }

  beginCheck(): void {
    this.#checkExchanges.length = 0;
  }

  addExchange(exchange: Exchange): void {
    const { outcome, request } = exchange;
    if (request.path !== '/status') this.#checkExchanges.push(exchange);
    if (outcome.kind === 'none') {
      if (outcome.code === 'timeout') this.timeouts += 1;
      return;
    }
    this.responses += 1;
    const type = (outcome.answer.headers['content-type'] ?? '').split(';')[0]?.trim().toLowerCase();
    if (outcome.answer.status === 200 && jsonObjectOf(exchange) !== undefined) {
      this.jsonResponses += 1;
      if (type !== 'application/json') this.mislabelledSuccess ??= exchange;
    } else if (problemTypeOf(exchange) !== undefined) {
      this.problemResponses += 1;
      if (type !== 'application/problem+json') this.mislabelledProblem ??= exchange;
    }
  }

  newIncarnation(node: NodeId): void {
    const latest = this.#latest.get(node);
    if (latest !== undefined) this.#latest.set(node, { ...latest, isOfThisIncarnation: false });
  }

  /**
   * Compares a `/status` response with the node's previous one, and records any term or index that has
   * decreased. Callers must add a node's responses in the order of the requests.
   */
  addStatus(node: NodeId, exchange: Exchange): void {
    const status = jsonObjectOf(exchange);
    if (status === undefined) return;
    const latest = this.#latest.get(node);
    if (latest !== undefined) {
      const before = { ...jsonObjectOf(latest.exchange) };
      if (!latest.isOfThisIncarnation) before.term = before.persistedTerm ?? before.term;
      const scope = latest.isOfThisIncarnation ? 'withinIncarnation' : 'acrossRestarts';
      const comparisons = this.comparisons[scope];
      for (const field of monotonicFields[scope]) {
        const [was, is] = [before[field], status[field]];
        if (typeof was !== 'number' || typeof is !== 'number') continue;
        comparisons.count += 1;
        if (is < was) comparisons.firstDecrease ??= { field, before: latest.exchange, after: exchange };
      }
    }
    this.#latest.set(node, { exchange, isOfThisIncarnation: true });
  }
}

/**
 * Shrinks a failing scenario by delta debugging: removes every step that is not needed to trigger the bug.
 */
import { withoutVoidSteps } from '../reproducer/reproducer.ts';
import { isHandwritten, type Step, type StepOf } from '../steps/steps.ts';
import { failsReliably } from './confirm.ts';
import { race } from './race.ts';
import { reproduces, type FailingScenario, type SearchOptions } from './search.ts';

type Steps = readonly Step[];

/**
 * A smaller scenario replaces the current one only if it fails this many replays in a row. Accepting a single
 * failure would steer the search towards flaky scenarios.
 */
const failuresInARow = 2;
/** How much time remains for confirming the smallest scenario once the search has been stopped. */
const graceMsDefault = 30_000;
/** Shrinking starts by trying only the last 2, 4, 8, … steps of the scenario. */
const suffixLengths = [2, 4, 8, 16, 32];

/**
 * Shrinks `first`, and returns the smallest version that fails reliably. Returns undefined if every version
 * is flaky. If the search is stopped early, only the versions found so far are considered.
 */
export async function shrink(
  first: FailingScenario,
  options: SearchOptions,
): Promise<FailingScenario | undefined> {
  const { stop, graceMs = graceMsDefault } = options;
  const abandoned = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const startGrace = (): void => {
    timer = setTimeout(() => abandoned.abort(), graceMs);
  };
  if (stop.aborted) startGrace();
  else stop.addEventListener('abort', startGrace);
  try {
    for (const failing of (await minimize(first, options)).toReversed())
      if (await failsReliably(failing.scenario, options, abandoned.signal)) return failing;
    return undefined;
  } finally {
    stop.removeEventListener('abort', startGrace);
    clearTimeout(timer);
  }
}

/**
 * Shrinks the scenario in stages, and returns every intermediate result, from the largest to the smallest.
 */
async function minimize(first: FailingScenario, options: SearchOptions): Promise<readonly FailingScenario[]> {
  // A handwritten test case cannot be shrunk.
  if (isHandwritten(first.scenario)) return [first];
  const shrinker = new Shrinker(first, options);
  await shrinker.keepSuffix();
  await shrinker.removeSteps();
  await shrinker.simplifySteps();
  return shrinker.history;
}

class Shrinker {
  readonly history: FailingScenario[];
  readonly #options: SearchOptions;
  /** The step lists that did not reproduce the violation, as JSON. They are not replayed again. */
  readonly #rejected = new Set<string>();
  #smallest: FailingScenario;

  constructor(first: FailingScenario, options: SearchOptions) {
    this.#options = options;
    this.#smallest = trimmed(first);
    this.history = [this.#smallest];
  }

  /**
   * Tries to keep only the last few steps, because the steps that trigger a bug usually come just before the
   * failure.
   */
  async keepSuffix(): Promise<void> {
    const lengths = suffixLengths.filter((length) => length < this.#steps.length);
    await this.#adoptFirstFailing(lengths.map((length) => this.#steps.slice(-length)));
  }

  /**
   * Tries to remove each half of the steps, then each quarter, and so on, until no single step can be
   * removed.
   */
  async removeSteps(): Promise<void> {
    const half = (length: number): number => Math.max(1, Math.ceil(length / 2));
    let size = half(this.#steps.length);
    while (!this.#options.stop.aborted) {
      // Queue the candidates for all chunk sizes at once, largest chunks first. Large chunks give only a few
      // candidates, so trying one size at a time would leave parallel workers idle.
      const sizes = [size];
      while (size > 1) sizes.push((size = half(size)));
      const before = this.#steps;
      const candidates = sizes.flatMap((chunkSize) => withoutEachChunk(before, chunkSize));
      const adopted = await this.#adoptFirstFailing(candidates);
      if (adopted === undefined) return;
      size = Math.min(2 * (before.length - adopted.length), half(this.#steps.length));
    }
  }

  /** Replaces steps with simpler variants, one at a time, as long as the scenario still fails. */
  async simplifySteps(): Promise<void> {
    for (;;) {
      const steps = this.#steps;
      const candidates = steps.flatMap((step, at) => simplerThan(step).map((each) => steps.with(at, each)));
      // Simplify later steps first, because a change to an earlier step can alter the state that later steps
      // rely on.
      if ((await this.#adoptFirstFailing(candidates.toReversed())) === undefined) return;
    }
  }

  get #steps(): Steps {
    return this.#smallest.scenario.steps;
  }

  /**
   * Replays the candidate step lists in parallel. The first list that reproduces the failure becomes the new
   * smallest scenario, and is returned.
   */
  async #adoptFirstFailing(candidates: readonly Steps[]): Promise<Steps | undefined> {
    const { concurrency, stop } = this.#options;
    const distinct = new Map(candidates.map((steps) => [JSON.stringify(steps), steps]));
    const winner = await race(
      [...distinct].filter(([key]) => !this.#rejected.has(key)),
      async ([key, steps], cancelled) => {
        const failing = await this.#failsRepeatedly(steps, cancelled);
        if (failing === undefined && !cancelled.aborted) this.#rejected.add(key);
        return failing && { steps, failing };
      },
      { concurrency, signal: stop },
    );
    if (winner === undefined) return undefined;
    this.#smallest = winner.failing;
    this.history.push(winner.failing);
    return winner.steps;
  }

  async #failsRepeatedly(steps: Steps, cancelled: AbortSignal): Promise<FailingScenario | undefined> {
    let failing = { ...this.#smallest, scenario: { ...this.#smallest.scenario, steps } };
    for (let failures = 0; failures < failuresInARow; failures += 1) {
      const result = await this.#options.replay(failing.scenario, cancelled, 'search');
      if (!reproduces(result, this.#options)) return undefined;
      failing = trimmed({ scenario: failing.scenario, result });
    }
    return failing;
  }
}

/**
 * Drops the steps that come after the violation, and the steps that have no effect. Reproducer files omit
 * steps without effect too, so the saved file will contain exactly the steps that were replayed.
 */
function trimmed({ scenario, result }: FailingScenario): FailingScenario {
  const steps = withoutVoidSteps({ ...scenario, steps: scenario.steps.slice(0, result.stepsRun) });
  return { scenario: { ...scenario, steps }, result };
}

function withoutEachChunk(steps: Steps, size: number): readonly Steps[] {
  return Array.from({ length: Math.ceil(steps.length / size) }, (_, chunk) =>
    steps.toSpliced(chunk * size, size),
  );
}

/** The optional fields of each step. Shrinking tries to remove them one at a time. */
const optionalFields: { readonly [Name in Step['do']]?: readonly (keyof StepOf<Name>)[] } = {
  ask: ['term'],
  lead: ['term'],
  restart: ['power'],
  connect: ['beats', 'hears', 'late', 'open'],
  elect: ['late', 'against'],
  members: ['half', 'peers'],
  retry: ['open'],
  read: ['open'],
  swap: ['open'],
  transfer: ['open'],
};

function simplerThan(step: Step): readonly Step[] {
  const fields: Readonly<Record<string, unknown>> = step;
  const present = (optionalFields[step.do] ?? []).filter((field) => fields[field] !== undefined);
  const withoutOneField = present.map((field) => ({ ...step, [field]: undefined }));
  switch (step.do) {
    case 'append':
      return [
        ...[1, 2].filter((writes) => writes < step.writes).map((writes) => ({ ...step, writes })),
        ...(step.peers === 'all' ? [] : [{ ...step, peers: 'all' as const }]),
      ];
    case 'repeat':
      return step.back > 2 ? [{ do: 'repeat', back: 2, count: 1 }] : [];
    case 'connect':
      return step.to.length === 0
        ? withoutOneField
        : [...withoutOneField, { ...step, to: [], beats: undefined }];
    case 'write':
      return (step.client ?? step.large ?? step.open) ? [{ do: 'write', key: step.key }] : [];
    default:
      return withoutOneField;
  }
}

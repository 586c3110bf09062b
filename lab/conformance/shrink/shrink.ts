/** Shrinks the actions of a reproducer on a single node. */
import { firstReliable } from '../../search/confirm.ts';
import { Shrinker, type TryCandidate } from '../../search/shrinker.ts';
import { withoutVoidSteps } from '../reproducer/reproducer.ts';
import { isHandwritten, type ReproducerStep, type StepOf } from '../steps/steps.ts';
import { reproduces, type FailingScenario, type SearchOptions } from './search.ts';

type Steps = readonly ReproducerStep[];

/**
 * How many replays in a row must fail before a scenario is accepted as a reproducer. A reproducer should
 * later fail in 10 of 10 replays, and this is twice that number. A flaky scenario that fails in 80 % of its
 * replays then has only a 1 % chance of being accepted.
 */
export const confirmingReplays = 20;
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
    return await firstReliable(
      isHandwritten(first.scenario) ? [first] : await smallerVersions(trimmed(first), options),
      async ({ scenario }, cancelled) =>
        reproduces(await options.replay(scenario, cancelled, 'confirm'), options),
      { replays: confirmingReplays, lanes: options.concurrency, signal: abandoned.signal },
    );
  } finally {
    stop.removeEventListener('abort', startGrace);
    clearTimeout(timer);
  }
}

/** Returns the versions that have failed, from the smallest to `first`. */
async function smallerVersions(first: FailingScenario, options: SearchOptions): Promise<FailingScenario[]> {
  const stepsOf = ({ scenario }: FailingScenario): Steps => scenario.steps;
  const withSteps = (steps: Steps): FailingScenario => ({ ...first, scenario: { ...first.scenario, steps } });
  const attempt: TryCandidate<FailingScenario> = async ({ scenario }, cancelled) => {
    const result = await options.replay(scenario, cancelled, 'search');
    return reproduces(result, options) ? trimmed({ scenario, result }) : undefined;
  };
  const { concurrency: lanes, stop: signal } = options;
  const shrinker = new Shrinker(first, attempt, { lanes, signal, failuresInARow: 2, keyOf: stepsOf });
  // The steps that trigger a bug usually come just before the failure.
  await shrinker.adoptFirst(suffixLengths.map((length) => withSteps(stepsOf(first).slice(-length))));
  await shrinker.removeChunks(stepsOf, withSteps);
  // Later steps go first, because a change to an earlier step can alter the state that later steps rely on.
  await shrinker.simplify(({ scenario: { steps } }) =>
    steps
      .flatMap((step, at) => simplerThan(step).map((each) => withSteps(steps.with(at, each))))
      .toReversed(),
  );
  return [...shrinker.adopted, first];
}

/**
 * Drops the steps that come after the violation, and the steps that have no effect. Reproducer files omit
 * steps without effect too, so the saved file will contain exactly the steps that were replayed.
 */
function trimmed({ scenario, result }: FailingScenario): FailingScenario {
  const steps = withoutVoidSteps({ ...scenario, steps: scenario.steps.slice(0, result.stepsRun) });
  return { scenario: { ...scenario, steps }, result };
}

/** The optional fields of each step. Shrinking tries to remove them one at a time. */
const optionalFields: { readonly [Name in ReproducerStep['do']]?: readonly (keyof StepOf<Name>)[] } = {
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

function simplerThan(step: ReproducerStep): readonly ReproducerStep[] {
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

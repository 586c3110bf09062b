/** Counts what the nodes went through during a run, so that a pass shows how much it means. */
import { faultTraits, restartsNodes, type Fault } from '../formats/plan/plan.ts';
import { lacksTerms, type Facts } from './facts/facts.ts';
import { injectedSteps } from './facts/steps.ts';
import { seenCounts } from './properties/coverage.ts';
import { seesInstalls } from './properties/coverage-requirements.ts';

export interface Survived {
  readonly partitions: number;
  /** Each node that a fault hits counts once, here and in `powerCuts`. */
  readonly crashes: number;
  readonly powerCuts: number;
  /** The leader changes that the lab saw while operations were in flight. */
  readonly elections: number;
  /** Set if the nodes report no terms, so that the lab could not count the elections. */
  readonly lacksTerms?: true;
  /** Committed changes only. */
  readonly membershipChanges: number;
  readonly snapshotInstalls: number;
  /** Set if the lab had no way to see snapshot installs. */
  readonly installsUnseen?: true;
}

export function survivedIn(facts: Facts): Survived {
  const injected = injectedSteps(facts.steps);
  const nodesHit = (matches: (fault: Fault) => boolean): number =>
    injected.flatMap(({ fault, nodes }) => (matches(fault) ? nodes : [])).length;
  const powerCuts = nodesHit(({ kind }) => kind === 'power-cut');
  const seen = seenCounts(facts);
  const snapshotInstalls = seen.get('snapshot-installs') ?? 0;
  const mayInstall = !facts.guarantees.keepsSizeLimits || facts.features.has('snapshot');
  return {
    partitions: injected.filter(({ fault }) => faultTraits[fault.kind].targets === 'partitioned').length,
    crashes: nodesHit(restartsNodes) - powerCuts,
    powerCuts,
    elections: seen.get('elections') ?? 0,
    ...(lacksTerms(facts) && { lacksTerms: true }),
    membershipChanges: facts.committed.length,
    snapshotInstalls,
    ...(snapshotInstalls === 0 && mayInstall && !seesInstalls(facts) && { installsUnseen: true }),
  };
}

const counted = [
  'partitions',
  'crashes',
  'powerCuts',
  'elections',
  'membershipChanges',
  'snapshotInstalls',
] as const;

export function addSurvived(
  total: Survived | undefined,
  { lacksTerms: isUncounted, installsUnseen, ...sums }: Survived,
): Survived {
  for (const name of counted) sums[name] += total?.[name] ?? 0;
  return {
    ...sums,
    ...(isUncounted && sums.elections === 0 && { lacksTerms: true }),
    ...(installsUnseen && sums.snapshotInstalls === 0 && { installsUnseen }),
  };
}

/** Includes the counts that are zero, since they show what was not tested. An undefined one could not be observed. */
export function survivedCounts(survived: Survived): [count: number | undefined, noun: string][] {
  const counts = [
    [survived.partitions, 'partition', 'partitions'],
    [survived.crashes, 'crash', 'crashes'],
    [survived.powerCuts, 'power cut', 'power cuts'],
    [survived.elections, 'election', 'elections'],
    [survived.membershipChanges, 'membership change', 'membership changes'],
    [survived.snapshotInstalls, 'snapshot install', 'snapshot installs'],
  ] as const;
  return counts
    .filter(([, one]) => one !== 'election' || survived.lacksTerms !== true)
    .map(([count, one, many]) =>
      one === 'snapshot install' && survived.installsUnseen === true
        ? [undefined, many]
        : [count, count === 1 ? one : many],
    );
}

export function describeSurvived(survived: Survived): string {
  return survivedCounts(survived)
    .map(([count, noun]) => (count === undefined ? `${noun} not observed` : `${count} ${noun}`))
    .join(', ');
}

/** Leaves out what did not happen, for a screen that lists that as not tested. */
export function describeHappened(survived: Survived): string {
  return survivedCounts(survived)
    .flatMap(([count = 0, noun]) => (count === 0 ? [] : `${count} ${noun}`))
    .join(', ');
}

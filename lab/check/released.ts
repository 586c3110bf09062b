/** The results of a run in the form that `results.json`, the library and the testkit have released. */
import type { Examined, Skip } from '../support/check-outcome.ts';
import { isFailure, type CheckResult } from './check-result.ts';
import type { Concern, Evidence, PropertyResult, SkippedCheck } from './property.ts';
import type { Judgement } from './verdict.ts';

/** The result of a property that was checked. `undecided` means inconclusive, and never counts as a pass. */
export type ReleasedProperty = {
  readonly name: string;
  readonly concern: Concern;
  /** The evidence for the verdict. It can be empty if the property passed. */
  readonly evidence: readonly Evidence[];
  /** The sub-checks that had nothing to examine. The verdict does not cover them. */
  readonly skipped?: readonly SkippedCheck[];
} & ({ readonly verdict: 'pass'; readonly examined: Examined } | { readonly verdict: 'fail' | 'undecided' });

type Replaced = 'properties' | 'notJudged' | 'ignored' | 'skipped' | 'remaining';

export interface ReleasedJudgement extends Omit<Judgement, Replaced> {
  /** The results of the properties that were checked, in the order in which reports show them. */
  readonly properties: readonly ReleasedProperty[];
  /** The skipped properties. They do not change the verdict. */
  readonly notJudged: readonly {
    readonly name: string;
    /** Why the property was skipped. */
    readonly notJudged: string;
    readonly remedy: Skip['remedy'];
    /**
     * `not-applicable`: the plan or the node's features give the property nothing to check.
     * `not-checked`: it applies, but its evidence is missing or unusable.
     */
    readonly kind: 'not-applicable' | 'not-checked';
  }[];
  /** The violations that do not count, because the plan's `judgedBy` leaves their properties out. */
  readonly ignored: readonly ReleasedProperty[];
  /** Everything that was not checked: the properties in `notJudged`, sub-checks, and faults. */
  readonly skipped: readonly SkippedCheck[];
  /** Set together with `comparison`: the judgement of the same run without the expected failures. */
  readonly remaining?: ReleasedJudgement;
}

export function releasedJudgement({ remaining, ...judgement }: Judgement): ReleasedJudgement {
  return {
    ...judgement,
    properties: judgement.properties.map(releasedProperty),
    notJudged: judgement.notJudged.map(({ name, reason, remedy, cause }) => ({
      name,
      notJudged: reason,
      remedy,
      kind: cause === 'not-applicable' ? cause : 'not-checked',
    })),
    ignored: judgement.ignored.map(releasedProperty),
    skipped: judgement.skipped.map(releasedSkip),
    ...(remaining && { remaining: releasedJudgement(remaining) }),
  };
}

function releasedProperty(result: PropertyResult): ReleasedProperty {
  const { name, concern, evidence } = result;
  const parts = result.skipped && { skipped: result.skipped.map(releasedSkip) };
  return result.outcome === 'passed'
    ? { name, verdict: 'pass', concern, evidence, examined: result.examined, ...parts }
    : { name, verdict: isFailure(result) ? 'fail' : 'undecided', concern, evidence, ...parts };
}

function releasedSkip({ name, reason, remedy }: CheckResult<'skipped'>): SkippedCheck {
  return { name, reason, remedy };
}

/** Reads what went wrong in a run from its `results.json`, in a form that every release of the lab has. */
import type { Evidence } from '../../lab/check/evidence.ts';

type Observed = { readonly property?: string | undefined } & {
  readonly [Field in 'harm' | 'rule' | 'signature']?: Evidence[Field] | undefined;
};

export interface RunResults {
  readonly properties: readonly {
    readonly name: string;
    readonly verdict: string;
    readonly evidence: readonly Observed[];
  }[];
  readonly expectedFailures?: { readonly unexpected: readonly Observed[] } | null;
}

export interface Failure {
  readonly property: string;
  /** A harm of `linearizable` such as `stale-read`, or `stall`, or else the violated rule or property. */
  readonly harm: string;
}

/** Returns the failures that are not expected, in the order of the report. */
export function failuresOf({ properties, expectedFailures }: RunResults): Failure[] {
  const observed =
    expectedFailures?.unexpected ??
    properties
      .filter(({ verdict }) => verdict === 'fail')
      .flatMap(({ name, evidence }) => evidence.map((each) => ({ ...each, property: name })));
  return observed.map(({ property = '', harm, rule, signature }) => {
    // Which property reports a stall depends only on when it happens.
    if (signature?.startsWith('stall:') === true) return { property, harm: 'stall' };
    // The rule behind a linearizability violation is only a diagnosis.
    return { property, harm: (property === 'linearizable' ? harm : rule) ?? property };
  });
}

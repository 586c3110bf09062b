/** A reason why an instructor should review a grade. */
export interface Doubt {
  readonly kind:
    | 'conformance-skipped'
    | 'bridge-failed'
    | 'not-simulated'
    | 'not-stepped'
    | 'layer-undecided'
    | 'masked-by-earlier-part'
    | 'course-tests-pass'
    | 'course-tests-unsure'
    | 'edited-plumbing'
    | 'doubtful-choice'
    | 'of-another-version'
    | 'outdated-override';
  readonly reason: string;
  /** The items whose points are in doubt, as `part/item`. */
  readonly items: readonly string[];
}

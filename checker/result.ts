/** The result of a check: a verdict, with a linearization on a pass and an explanation on a violation. */

/** `undecided` means that the search ran out of budget or was stopped. It never counts as a pass. */
export type Verdict = 'linearizable' | 'illegal' | 'undecided';

/** The type of a violation. `checker/docs/anomalies.md` describes each with an example. */
export type Anomaly =
  /** A read that was invoked after a newer value had been written returned the older value. */
  | 'stale read'
  /** A read saw the new value, and a later read saw the old one again. */
  | 'new then old'
  /**
   * An acknowledged write was never observed, although more than one operation should have observed it; or a
   * compare-and-set replaced a value that had already been replaced.
   */
  | 'lost update'
  /** A value was read that only a failed operation or an unmatched compare-and-set tried to write. */
  | 'aborted read'
  /** A value was read that was never written. */
  | 'phantom'
  /** A value was read before its write was invoked. */
  | 'read from the future'
  /** Two compare-and-sets succeeded from the same value, which was written only once. */
  | 'two swaps from one value'
  /** Compare-and-sets depend on each other's values in a cycle. */
  | 'circular swaps'
  /** A compare-and-set did not swap although it observed the expected value. */
  | 'contradicting answer'
  /** No linearization exists, and none of the anomalies above applies. */
  | 'no order';

/** Customizes how explanations name clients and times. The defaults are process numbers and positions. */
export interface Wording {
  /** The client that ran the operation: "process 3 on n2". */
  readonly who?: (id: number) => string;
  /** Format the call and return time of an operation: "1.204 s". The explanation puts "at" before it. */
  readonly began?: (id: number) => string;
  readonly ended?: (id: number) => string;
}

export interface Violation {
  readonly anomaly: Anomaly;
  /**
   * Ids of the operations that demonstrate the violation, in call order. For `no order`: operations whose
   * responses, together with those of `support`, are impossible however the others took effect.
   */
  readonly core: readonly number[];
  /**
   * The core operations whose times matter: if any one could run at any time, the core would be linearizable.
   */
  readonly bounding: readonly number[];
  /**
   * The operations that the core depends on, such as the chain of compare-and-sets back to a plain write. The
   * core is illegal with them regardless of their times. For `no order`: operations of a long history that
   * shrinking could not eliminate within its budget.
   */
  readonly support: readonly number[];
  /** Returns a human-readable explanation of one or two sentences. */
  explain(wording?: Wording): string;
}

export interface PartitionResult {
  /** The key, or the empty string if the model has no partition. */
  readonly key: string;
  readonly verdict: Verdict;
  readonly engine: 'blocks' | 'patterns' | 'search';
  /** Why the verdict is undecided, and how to get a decision. */
  readonly reason?: string;
  /** For `linearizable`: the operation ids in linearization order. `verifyOrder` can check it. */
  readonly order?: readonly number[] | undefined;
  /** For `illegal`. A violation found by the search is computed lazily, when you read this field. */
  readonly violation?: Violation;
  /**
   * For `illegal` from the search: the operation at whose return no linearization was left, given the later
   * responses of the operations that were open then. Use a verbose check to find the response at which an
   * observer would first have noticed the violation.
   */
  readonly completing?: number | undefined;
}

export interface CheckResult {
  /** Illegal if any partition is illegal, otherwise undecided if any is undecided. */
  readonly verdict: Verdict;
  readonly reason?: string;
  readonly partitions: readonly PartitionResult[];
}

/** The longest linearizable prefix of one key's history. */
export interface LongestPrefix {
  /**
   * The history is linearizable before this position, but not once the return at this position is included.
   * `Infinity` if the whole history is linearizable.
   */
  readonly until: number;
  /** The operation that returned at `until`, if the history is illegal. */
  readonly completing: number | undefined;
  /**
   * A linearization of the prefix, as operation ids. Operations that are still open at its end may be
   * missing.
   */
  readonly order: readonly number[];
}

export interface VerbosePartition extends PartitionResult {
  /** Missing if the verdict is `undecided`, or the budget was used up before it was found. */
  readonly prefix?: LongestPrefix;
}

export interface VerboseResult extends CheckResult {
  readonly partitions: readonly VerbosePartition[];
}

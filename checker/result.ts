/** The result of a check: a verdict, with a linearization if one exists, and otherwise an explanation. */

/** `undecided` means that the search ran out of budget or was stopped. It never counts as a pass. */
export type Verdict = 'linearizable' | 'illegal' | 'undecided';

/** The type of a violation. `checker/docs/anomalies.md` describes each with an example. */
export type Anomaly =
  /** A read returned an old value, although a newer value had been written before the read was invoked. */
  | 'stale read'
  /** A read saw the new value, and a later read saw the old one again. */
  | 'new then old'
  /**
   * An acknowledged write was never observed, although at least two operations should have observed it. This
   * anomaly also covers a compare-and-set that succeeded on a value that had already been replaced.
   */
  | 'lost update'
  /**
   * A read returned a value that should not exist. The only attempt to store it was a failed write, or a
   * compare-and-set that did not swap.
   */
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

/**
 * Customizes how explanations name clients and times. By default they show an operation's `process`, `call`
 * and `return` as plain numbers.
 */
export interface Wording {
  /** Names the client that ran the operation with this id, for example "process 3 on n2". */
  readonly who?: (id: number) => string;
  /**
   * `began` formats an operation's call time, and `ended` its return time, for example as "1.204 s". The
   * explanation adds the word "at" before the time.
   */
  readonly began?: (id: number) => string;
  readonly ended?: (id: number) => string;
}

export interface Violation {
  readonly anomaly: Anomaly;
  /**
   * The ids of the operations that demonstrate the violation, in call order. For the anomaly `no order`, the
   * responses in `core` and `support` cannot all be correct in any order, whatever the other operations did.
   */
  readonly core: readonly number[];
  /**
   * The operations in `core` whose timing is part of the violation. If the call and return times of any one
   * of them were ignored, `core` would be linearizable.
   */
  readonly bounding: readonly number[];
  /**
   * Further operations that `core` depends on, such as the earlier writes and compare-and-sets that led to a
   * value. Their call and return times do not matter.
   *
   * For the anomaly `no order`, the checker finds `core` by removing operations from the history. If it runs
   * out of budget, this field holds the operations that it has not removed yet.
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
  /**
   * The operation ids in linearization order, if the verdict is `linearizable`. `verifyOrder` can check them.
   */
  readonly order?: readonly number[] | undefined;
  /**
   * The violation, if the verdict is `illegal`. If the verdict came from the general search, the violation is
   * computed when you first read this field.
   */
  readonly violation?: Violation;
  /**
   * The id of the operation at whose return the search got stuck. Set if the search found the history
   * illegal. This return can be earlier than the first moment at which an observer could notice the
   * violation, because the search already knows the responses of pending operations. `checkOperationsVerbose`
   * finds that first moment.
   */
  readonly completing?: number | undefined;
}

export interface CheckResult {
  /**
   * The overall verdict. It is `illegal` if any partition (key) has that verdict. Otherwise it is `undecided`
   * if any partition has that verdict.
   */
  readonly verdict: Verdict;
  readonly reason?: string;
  readonly partitions: readonly PartitionResult[];
}

/** The longest linearizable prefix of one key's history. */
export interface LongestPrefix {
  /**
   * The time of the return that makes the history illegal. The history is linearizable before this time.
   * `Infinity` if the whole history is linearizable.
   */
  readonly until: number;
  /** The operation that returned at `until`, if the history is illegal. */
  readonly completing: number | undefined;
  /**
   * A linearization of the prefix, as operation ids. It may omit operations that are still open at `until`.
   */
  readonly order: readonly number[];
}

export interface VerbosePartition extends PartitionResult {
  /**
   * The longest linearizable prefix. Missing if the verdict is `undecided`, or if the budget ran out first.
   */
  readonly prefix?: LongestPrefix;
}

export interface VerboseResult extends CheckResult {
  readonly partitions: readonly VerbosePartition[];
}

import type { Feature } from '../../formats/plan/features.ts';
import type { ApiRequest } from './requests.ts';
import type { ExaminedNodes } from './examined-nodes.ts';
import type { Exchange } from './exchange.ts';
import type { ResponseExpectation } from './expectations.ts';

/** One requirement of the contract, and the code that tests it. */
export interface ApiCheck {
  readonly name: string;
  /** The requirement, in one sentence. */
  readonly says: string;
  /** The anchor in `docs/reference/contract.md`. */
  readonly section: string;
  /** The usual fix, shown when the check fails. */
  readonly hint: string;
  /** The check is skipped unless every node lists this feature. */
  readonly feature?: Feature;
  /** Run the check even if some nodes failed to start. All other checks begin with every node running. */
  readonly runsWithNodesDown?: true;
  /**
   * Throws `Mismatch` if a node violates the requirement, and `SkipError` if the check cannot decide. Can
   * return counts of what the check examined. By default, the responses received during the check are
   * counted.
   */
  readonly run: (nodes: ExaminedNodes) => Promise<ExaminedCounts> | Promise<void> | ExaminedCounts;
}

/** Counts of what a check examined. If all counts are zero, the check is skipped instead of passed. */
export interface ExaminedCounts {
  readonly counts: Readonly<Record<string, number>>;
  /** The skip reason to report if all counts are zero. */
  readonly skipReason?: string;
}

/** Adds the contract section and other shared fields to each check. */
export function inSection(
  shared: Pick<ApiCheck, 'section' | 'feature' | 'runsWithNodesDown'>,
  checks: readonly Omit<ApiCheck, 'section'>[],
): readonly ApiCheck[] {
  return checks.map((check) => ({ ...shared, ...check }));
}

/** A request to the leader, and the expected response. */
export type Probe = readonly [request: ApiRequest, expected: ResponseExpectation];

/**
 * Builds a check that sends requests to the leader one after another. If a response is wrong, the report also
 * shows the previous request and its response.
 * @param probes returns the requests. Its argument is an unused register key. For more unused keys, add a
 * suffix to that key.
 */
export const sequence =
  (probes: (key: string) => readonly Probe[]): ApiCheck['run'] =>
  async (nodes) => {
    let earlier: readonly Exchange[] = [];
    for (const [request, expected] of probes(nodes.freshKey()))
      earlier = [await nodes.expect(request, expected, earlier)];
  };

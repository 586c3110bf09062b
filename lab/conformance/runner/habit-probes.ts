/**
 * Looks for a legal habit of the node that may explain why a test case did not pass. Each probe runs at most
 * once, and only when it is needed, so a node that passes every test case is never probed.
 */
import { ViolationError } from '../../check/invariants/violation.ts';
import { ownElectionTimeouts, sendsCommitBeyondEntries } from '../harness/habits.ts';
import { Harness, type HarnessOptions } from '../harness/harness.ts';
import { Inconclusive, isNoResponse, type CheckName } from '../harness/outcome.ts';
import type { NodeHabits, NodeProfile } from '../harness/profile.ts';
import { defaultHarnessSettings } from '../harness/settings.ts';
import type { CaseClusterPool } from './cluster-pool.ts';
import { noSnapshotEntries } from './node-profiles.ts';
import { isDeviation, type TestResult } from './test-result.ts';

type Result = TestResult<CheckName>;

export class HabitProbes {
  /** The habits that the probes have shown so far. */
  known: NodeHabits = {};
  readonly #clusters: CaseClusterPool;
  readonly #options: Pick<HarnessOptions, 'stalls' | 'signal' | 'labSyncsWrites'>;
  #timeouts: Promise<NodeHabits['electionMs']> | undefined;
  #commitsBeyond: Promise<boolean | undefined> | undefined;

  constructor(
    clusters: CaseClusterPool,
    options: Pick<HarnessOptions, 'stalls' | 'signal' | 'labSyncsWrites'>,
  ) {
    this.#clusters = clusters;
    this.#options = options;
  }

  /** Runs the probes that are relevant to `result`, and returns all habits known by then. */
  async toExplain(result: Result, profile: NodeProfile): Promise<NodeHabits> {
    if (dependsOnTimeouts(result)) {
      const electionMs = await (this.#timeouts ??= this.#probe(profile, ownElectionTimeouts));
      this.known = { ...this.known, electionMs };
    }
    if (dependsOnLeaderCommit(result)) {
      const isBeyond = await (this.#commitsBeyond ??= this.#probe(profile, sendsCommitBeyondEntries));
      this.known = { ...this.known, trustsLeaderCommit: isBeyond === false || undefined };
    }
    return this.known;
  }

  /** Resolves with undefined if the node does not get through the probe. */
  #probe<T>(profile: NodeProfile, probe: (harness: Harness) => Promise<T>): Promise<T | undefined> {
    const settings = { ...defaultHarnessSettings, snapshotEntries: noSnapshotEntries };
    return this.#clusters.use(settings, async (cluster) => {
      await using harness = new Harness({ ...this.#options, cluster, settings, profile });
      try {
        await harness.start();
        harness.judge.isLearning = true;
        return await probe(harness);
      } catch (error) {
        const isNodes =
          error instanceof ViolationError || error instanceof Inconclusive || isNoResponse(error);
        if (isNodes || harness.judge.unmapped !== undefined) return undefined;
        throw error;
      }
    });
  }
}

/** A stale read depends on the timeouts too, because they limit how long a leader may serve reads from a lease. */
function dependsOnTimeouts(result: Result): boolean {
  if (isDeviation(result)) return !result.isTimingIndependent || result.rule === 'answers';
  return (
    result.outcome === 'inconclusive' || (result.outcome === 'skipped' && result.cause === 'no-evidence')
  );
}

function dependsOnLeaderCommit(result: Result): boolean {
  return isDeviation(result) && result.hasSentCommitBeyondEntries === true;
}

/** Returns whether the test case ran without adapting to a habit that is now known, and that matters to it. */
export function needsRerun(result: Result, assumed: NodeHabits, known: NodeHabits): boolean {
  return (
    (dependsOnTimeouts(result) && known.electionMs !== assumed.electionMs) ||
    (dependsOnLeaderCommit(result) && known.trustsLeaderCommit !== assumed.trustsLeaderCommit)
  );
}

/** If the node ignores the configured timeouts, adds that to the explanation of an inconclusive result. */
export function withOwnTimeouts<Rule extends CheckName>(
  result: TestResult<Rule>,
  { electionMs }: NodeHabits,
): TestResult<Rule> {
  if (result.outcome !== 'inconclusive' || electionMs === undefined) return result;
  const [min, max] = result.testCase.cluster?.electionMs ?? defaultHarnessSettings.electionMs;
  const note = `n1 uses election timeouts of about ${electionMs.join(' to ')} ms, but this test case asks for ${min} to ${max} ms (RAFT_ELECTION_MS)`;
  return { ...result, seen: `${result.seen}; ${note}`, reason: `${result.reason}; ${note}` };
}

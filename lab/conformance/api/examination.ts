/** What a run of the API checks takes and yields, on real nodes or in virtual time. */
import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import type { Feature } from '../../formats/plan/features.ts';
import type { NodeOutput } from '../../results/report/node-output.ts';
import type { ApiCheck } from './check.ts';
import type { ApiResult } from './api-result.ts';

export interface ApiOptions {
  readonly checks: readonly ApiCheck[];
  /** Whether the node may be a student's unfinished work, which should fail soon if it elects no leader. */
  readonly isCoursework?: boolean;
  /** Whether a later stage changes the membership. Real nodes then check the adapter's changes on the same cluster. */
  readonly checksChanges?: boolean;
  /** Called once the nodes are known to start. */
  readonly onStarted?: () => void;
}

export interface ApiEvidence {
  readonly results: readonly ApiResult[];
  /** The features that all nodes list in their status. */
  readonly features: readonly Feature[];
  /** What the nodes printed. */
  readonly output: NodeOutput;
}

/** What the API checks need of a simulator. */
export interface ApiSimulator {
  /** Runs API checks, up to the first failure. The lab stands in for the HTTP server, so they test only Raft. */
  examine?(checks: readonly ApiCheck[], signal: AbortSignal): Promise<SimulatedExamination>;
}

export interface SimulatedExamination extends Omit<ApiEvidence, 'output'> {
  readonly logs: NodeLogs;
}

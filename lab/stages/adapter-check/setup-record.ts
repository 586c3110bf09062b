/** What this process has learned from the set-up of a node's clusters, so that it pays for each check only once. */
import type { NodeExit } from '../../cluster/cluster.ts';
import type { ChangeStall } from '../../formats/history/history.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';

type KnownNode = Pick<BuiltNode, 'spec'>;

export interface SetupRecord {
  /** The voters of the largest cluster on which the adapter's operations have passed the check, or 0. */
  checkedVoters: number;
  /** Whether the adapter's membership changes have passed the check. */
  hasCheckedChanges: boolean;
  /** A crash that ended the check of membership changes, until a run has taken it over. */
  crash: NodeExit | undefined;
  /** A stall that the check of membership changes has found. Every later run reports it. */
  stall: ChangeStall | undefined;
  /** How long the latest cluster took, from the start of its first node until it had formed. */
  formationMs: number | undefined;
  /** Whether two clusters have run at once. */
  isParallel: boolean;
}

const records = new WeakMap<KnownNode['spec'], SetupRecord>();

export function setupRecordOf({ spec }: KnownNode): SetupRecord {
  const record = records.get(spec) ?? {
    checkedVoters: 0,
    hasCheckedChanges: false,
    crash: undefined,
    stall: undefined,
    formationMs: undefined,
    isParallel: false,
  };
  records.set(spec, record);
  return record;
}

/** Returns undefined until a cluster of the API stage, or one with an adapter, has formed in this process. */
export function formationMsOf(node: KnownNode): number | undefined {
  return setupRecordOf(node).formationMs;
}

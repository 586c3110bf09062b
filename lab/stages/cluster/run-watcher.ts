/** How an entry point follows the single cluster of the stage `cluster`. */
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Progress } from '../../run/progress.ts';

export interface LiveRun {
  readonly node: Pick<BuiltNode, 'name' | 'kind'>;
  readonly plan: Plan;
  readonly runId: string;
  readonly directory: string;
  /** Follows the history as it grows. */
  readonly progress: Progress;
}

export interface RunWatcher {
  /** Called before the cluster starts. The result is disposed of when the cluster has been removed. */
  onStart?(run: LiveRun): Disposable | Promise<Disposable>;
  /** Called before the history is checked, which blocks the event loop. The result is disposed of after that. */
  onCheck?(): Disposable | undefined;
}

import { certainMembers } from '../../formats/history/configurations.ts';
import { recordDigests } from '../digests.ts';
import { finalReads } from '../final-reads/final-reads.ts';
import type { RunContext } from '../run-context.ts';
import type { RunActors } from './inputs.ts';

/** The phase `final-reads`, which begins once the cluster is at rest. */
export async function readFinalState({ context, clients, operator }: RunActors): Promise<void> {
  await awaitApplied(context);
  context.recorder.enter('final-reads');
  await recordDigests(context);
  await finalReads(context, operator, clients);
}

/** Waits until every member has applied all that is committed, so that their final statuses can be compared. */
async function awaitApplied(context: RunContext): Promise<void> {
  const { progress, configurations, controller, observer } = context;
  const restNs = context.recorder.timeNs();
  const hasApplied = (): boolean => {
    const statuses = certainMembers(configurations.possible)
      .filter((member) => controller.isThere(member) && !controller.damaged.has(member))
      .map((member) => observer.statusSince(member, restNs));
    const highest = Math.max(...statuses.map((status) => status?.commitIndex ?? status?.appliedIndex ?? 0));
    // A node that does not report `appliedIndex` counts as caught up.
    return statuses.every((status) => status !== undefined && (status.appliedIndex ?? highest) >= highest);
  };
  await context.until(hasApplied, progress.suspicionMs);
  if (!hasApplied())
    await progress.check({ property: 'status-promises', requests: ['write'], catchesUp: true });
}

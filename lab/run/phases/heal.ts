import type { RunContext } from '../run-context.ts';

/** The phase `heal`. A progress check needs its faults to stay, so it finishes first. */
export async function heal(context: RunContext): Promise<void> {
  await context.progress.current;
  context.recorder.enter('heal');
  if (context.failure === undefined) await context.unlessFailed(restore(context));
}

/** Heals all links and, unless the run is stopping, resumes or restarts every node. */
async function restore({ cluster, controller, signal }: RunContext): Promise<void> {
  await cluster.links.reset();
  if (signal.aborted) return;
  await controller.revive(controller.started);
  await cluster.atRest?.();
}

/** Takes a run through the six phases that its history records. */
import { Clients } from './clients.ts';
import { loadSchedule } from './load-schedule.ts';
import { NemesisRunner } from './nemesis-runner.ts';
import { Operator } from './operator.ts';
import type { RunContext } from './run-context.ts';
import type { PhaseSettings, RunActors } from './phases/inputs.ts';
import { awaitFirstLeader, prepareWorkload, startLoad } from './phases/start.ts';
import { injectFaults } from './phases/faults.ts';
import { heal } from './phases/heal.ts';
import { recover } from './phases/recover.ts';
import { readFinalState } from './phases/final-state.ts';
import { dumpStalledNodes } from './phases/stop.ts';

interface PhaseHooks {
  readonly onStarted: () => void;
  /** Called last, even if the run has stopped early. The nodes are still observed. */
  readonly onClientsEnded: (clients: Clients) => Promise<void>;
}

export async function runPhases(
  context: RunContext,
  durationsMs: { start: number; run: number },
  settings: PhaseSettings,
  { onStarted, onClientsEnded }: PhaseHooks,
): Promise<void> {
  const { recorder } = context;
  const actors = await createActors(context, settings);

  // 1. Start the nodes, wait for a leader, and start the load.
  await context.start();
  onStarted();
  durationsMs.start = Math.round(recorder.timeNs() / 1e6);
  if (context.isOver()) return;
  const stopObserver = context.inBackground((stopped) => context.observer.observe(stopped));
  try {
    const hasLeader = await awaitFirstLeader(actors);
    const workload = await prepareWorkload(actors, settings, hasLeader);
    if (hasLeader && settings.onFormed !== undefined) await settings.onFormed(recorder.events);
    const stopLoad = startLoad(actors, settings, workload);
    try {
      // 2. Inject the faults.
      if (hasLeader) await injectFaults(actors, settings, workload);
      // 3. Heal them.
      await heal(context);
      // 4. Wait until the cluster serves again.
      if (!context.isOver()) await recover(actors, workload);
    } finally {
      await stopLoad();
    }
    // 5. Read what the cluster has kept.
    if (!context.isOver()) await readFinalState(actors);
    await onClientsEnded(actors.clients);
    if (!context.isOver()) actors.clients.workload.check();
  } finally {
    // 6. Stop.
    recorder.enter('stop');
    durationsMs.run = Math.round(recorder.timeNs() / 1e6) - durationsMs.start;
    await stopObserver();
    await dumpStalledNodes(context);
  }
}

async function createActors(context: RunContext, settings: PhaseSettings): Promise<RunActors> {
  const { pins, customWorkload, conductor } = settings;
  const createSchedule =
    conductor === undefined ? (settings.createSchedule ?? (await loadSchedule(context.plan))) : undefined;
  const operator = new Operator(context);
  const clients = new Clients(context);
  clients.workload.custom = customWorkload;
  const nemesis = new NemesisRunner(context, { operator, clients }, pins, createSchedule);
  return { context, clients, operator, nemesis };
}

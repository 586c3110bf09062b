import { eventNames, isRequest, type Step } from '../../formats/plan/plan.ts';
import type { AimedFault } from '../rounds/aim.ts';
import { Names } from '../rounds/names.ts';
import { limitPerUsualTime, waitFor, type RoundTools } from '../rounds/waits.ts';
import { defaultEnds } from './triggered-steps.ts';

/**
 * Runs a round that a plan's schedule gives as steps with `next`. It goes on if a fault or an event fails to come, but
 * not if a node fails to restart.
 */
export async function playSteps(tools: RoundTools, steps: readonly Step[]): Promise<void> {
  const { context, faults, operations } = tools;
  const { recorder, signal } = context;
  const names = new Names(context, []);
  for (const step of steps) {
    let sinceNs = recorder.timeNs();
    if (!signal.aborted) await faults.begin(step, aimByTarget(tools, names, step));
    for (const next of step.next ?? []) {
      if (signal.aborted) return;
      if ('ends' in next || next.until === 'write') sinceNs = recorder.timeNs();
      if ('ends' in next) {
        if ((await faults.end(next.ends)) !== undefined || faults.isRestarting) return;
        continue;
      }
      const until = next.until === 'done' && step.fault.kind === 'burst' ? undefined : next.until;
      if (until === 'done' && !isRequest(step.fault)) continue;
      names.event = undefined;
      if (until === undefined) {
        await context.sleep(next.ms);
        continue;
      }
      await (until === 'write'
        ? operations.perform({ f: 'write', at: 'leader' }, names)
        : waitFor(tools, names, { kind: 'wait', until, withinMs: limitPerUsualTime * next.ms }, sinceNs));
      if (eventNames.some((name) => name === until)) sinceNs = recorder.timeNs();
    }
  }
}

/** Leaves the targets to the nemesis. `followers:K` skips the followers that the round's earlier faults picked. */
function aimByTarget({ context, triggers, faults }: RoundTools, names: Names, step: Step): AimedFault {
  const picksFollowers = ({ fault }: Step): boolean => fault.target.startsWith('followers:');
  const picked = faults.all.flatMap((each) => (picksFollowers(each.step) ? each.nodes : []));
  const view = {
    event: names.event ?? defaultEnds(context, triggers, step),
    leader: context.observer.leader,
    ...(picksFollowers(step) && { voters: names.voters.filter((node) => !picked.includes(node)) }),
  };
  return { fault: step.fault, trigger: { event: names.event, view } };
}

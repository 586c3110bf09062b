import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../support/lab-error.ts';
import { markup } from '../../support/escape.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { followHistory } from './history-follower.ts';
import { frequentParts, perSecondParts, type Parts } from './live-parts.ts';
import { LiveRun } from './live-run.ts';
import { outcomeOf } from './outcome.ts';
import { runOf } from './stored-runs.ts';

const drawEveryMs = 200;

/** The inner HTML of elements, by id. */
export type PageUpdate = Readonly<Record<string, string>>;
type Viewer = (changed: PageUpdate) => void;
/**
 * Subscribes a browser page to updates, and returns a function that unsubscribes it. The page first receives
 * the HTML of all elements, and after that only the HTML that changed.
 */
export type Subscribe = (viewer: Viewer) => () => void;

/**
 * Follows a run's history file while at least one browser page is open, and sends the changed HTML to each
 * page.
 */
export function watchRun(store: string, id: string, plan: Plan, isDriven: boolean): Subscribe {
  const run = new LiveRun(plan);
  const catchUp = followHistory(join(store, id, 'history.jsonl'), (event) => run.see(event));
  const viewers = new Set<Viewer>();
  let lastParts: PageUpdate = {};
  /** The run time, in whole seconds, at which `perSecondParts` was last rendered. */
  let atSecond = -1;
  let isFollowing = false;

  const show = (parts: Parts): void => {
    const changed = Object.fromEntries(
      Object.entries(parts)
        .map(([part, { text }]) => [part, text] as const)
        .filter(([part, text]) => lastParts[part] !== text),
    );
    lastParts = { ...lastParts, ...changed };
    if (Object.keys(changed).length > 0) for (const viewer of viewers) viewer(changed);
  };

  const follow = async (): Promise<void> => {
    isFollowing = true;
    let isOver = false;
    while (viewers.size > 0 && !isOver) {
      try {
        // Check whether the run has finished before reading the history. In the opposite order, the run could
        // write its last events and finish between the two steps, and those events would be missed.
        const stored = await runOf(store, id);
        isOver = stored?.state.kind !== 'running';
        await catchUp();
        const second = Math.floor(run.nowNs / 1e9);
        const steady = second > atSecond || isOver ? perSecondParts(run) : {};
        atSecond = second;
        show({ ...frequentParts(run, isDriven), ...steady, outcome: outcomeOf(store, stored) });
      } catch (error) {
        isOver = true;
        show({ outcome: markup`${messageOf(error)}` });
      }
      await sleep(drawEveryMs);
    }
    isFollowing = false;
  };

  return (viewer) => {
    viewer(lastParts);
    viewers.add(viewer);
    if (!isFollowing) void follow();
    return () => void viewers.delete(viewer);
  };
}

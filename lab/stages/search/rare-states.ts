/** Remembers the episodes that brought a node into a state that few others did, so that the search can try their neighbours. */
import type { Facts } from '../../check/facts/facts.ts';
import type { Poll } from '../../check/facts/polls.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { isSetting } from '../../scenario/settings.ts';

/** The beginning of an episode, and the plan whose cluster ran it. */
export interface RareEpisode {
  readonly name: string;
  readonly text: string;
  readonly plan: Plan;
}

interface State {
  /** The runs that have reached it. */
  runs: number;
  /** The neighbours that were made of its episode. */
  neighbours: number;
  readonly episode: RareEpisode;
}

/** A state is rare until its runs and its neighbours are this many. */
const rareBelow = 4;
/** An episode keeps this many lines after the one at which it reached its state. */
const linesAfter = 4;

export class RareStates {
  readonly #states = new Map<string, State>();

  add({ plan, history, pollsByNode, phases }: Facts): void {
    const endNs = phases.get('faults')?.toNs ?? 0;
    const lines = history.filter((event) => event.f === 'scenario');
    const reached = new Map<string, Poll>();
    for (const polls of pollsByNode.values())
      for (const [at, poll] of polls.entries()) {
        const before = polls[at - 1];
        if (before === undefined || poll.answeredNs > endNs) continue;
        const state = transitionOf(before, poll);
        if (!reached.has(state)) reached.set(state, poll);
      }
    for (const [state, { index }] of reached) {
      const known = this.#states.get(state);
      if (known !== undefined) {
        known.runs += 1;
        continue;
      }
      const { name, line } = lines.findLast((event) => event.index < index)?.value ?? {};
      const scenario = plan.scenarios?.find((each) => each.name === name);
      if (scenario === undefined || line === undefined) continue;
      const kept = scenario.text.split('\n').slice(0, line + linesAfter);
      const text = kept.filter((each) => !isSetting(each)).join('\n');
      this.#states.set(state, { runs: 1, neighbours: 0, episode: { name: scenario.name, text, plan } });
    }
  }

  /** Returns the episode of the rarest state that is still rare, the latest first. */
  take(fits: (plan: Plan) => boolean): RareEpisode | undefined {
    const uses = ({ runs, neighbours }: State): number => runs + neighbours;
    const [rarest] = [...this.#states.values()]
      .filter((state) => uses(state) < rareBelow && fits(state.episode.plan))
      .toReversed()
      .toSorted((a, b) => uses(a) - uses(b));
    if (rarest !== undefined) rarest.neighbours += 1;
    return rarest?.episode;
  }
}

/** Describes how a node has changed between two statuses, without the numbers. */
function transitionOf(before: Poll, after: Poll): string {
  const [from, to] = [before.status, after.status];
  const { lastLogIndex = 0, commitIndex = lastLogIndex } = from;
  return [
    `${from.role} to ${to.role}`,
    before.life !== after.life && 'restarted',
    `${Math.max(-1, Math.min(2, to.term - from.term))} terms later`,
    lastLogIndex > commitIndex && 'had uncommitted entries',
    (to.lastLogIndex ?? 0) < lastLogIndex && 'lost entries',
    (to.snapshotsInstalled ?? 0) > (from.snapshotsInstalled ?? 0) && 'installed a snapshot',
    to.voters?.length !== from.voters?.length && 'has other voters',
  ]
    .filter((part) => part !== false)
    .join(', ');
}

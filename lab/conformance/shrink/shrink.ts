/** From many steps that show a mistake to the few that it needs. */
import type { CheckName } from '../harness/outcome.ts';
import type { FailedResult, TestResult } from '../runner/test-result.ts';
import type { Step, StepOf } from '../steps/steps.ts';

export type BrokenPlay = FailedResult<CheckName>;

/** Steps with the mistake that they showed when they were last played. */
export interface FailingSteps {
  readonly steps: readonly Step[];
  readonly play: BrokenPlay;
}

export interface ShrinkOptions {
  readonly play: (steps: readonly Step[]) => Promise<TestResult<CheckName>>;
  /** The number of plays side by side. */
  readonly atATime: number;
  /** Given when the time is over: what is found until then has to do. */
  readonly enough?: AbortSignal;
}

/** Steps that fail by luck would lead astray. */
const timesInARow = 2;
const timesAtTheEnd = 5;
/** After the time is over, at most so many candidates are played again to confirm that they fail. */
const lateTries = 2;
/** How many of the last steps are tried before all others. */
const endings = [2, 4, 8, 16, 32];

/** @returns steps that showed the mistake five times of five; undefined if no steps did */
export async function shrink(first: FailingSteps, options: ShrinkOptions): Promise<FailingSteps | undefined> {
  const shrinking = new Shrinking(first, options);
  await shrinking.keepEnding();
  await shrinking.leaveOut();
  await shrinking.simplify();
  return shrinking.surest();
}

class Shrinking {
  readonly #options: ShrinkOptions;
  /** The last one is the shortest. */
  readonly #found: FailingSteps[];
  #shortest: FailingSteps;

  constructor(first: FailingSteps, options: ShrinkOptions) {
    this.#options = options;
    this.#shortest = first;
    this.#found = [first];
  }

  /** The cause is mostly near the mistake. */
  async keepEnding(): Promise<void> {
    const { steps } = this.#shortest;
    const shorter = endings.filter((length) => length < steps.length).map((length) => steps.slice(-length));
    await this.#keepOneOf(shorter);
  }

  /** Leaves out halves, then quarters, and single steps until each one is needed. */
  async leaveOut(): Promise<void> {
    const half = (length: number): number => Math.max(1, Math.ceil(length / 2));
    let size = half(this.#shortest.steps.length);
    while (!this.#isOver()) {
      const before = this.#shortest.steps.length;
      for (let from = 0; from < this.#shortest.steps.length && !this.#isOver();) {
        const { steps } = this.#shortest;
        const places = Array.from({ length: this.#width }, (_, lane) => from + lane * size).filter(
          (place) => place < steps.length,
        );
        const at = await this.#keepOneOf(places.map((place) => steps.toSpliced(place, size)));
        from = at === undefined ? from + places.length * size : (places[at] ?? from);
      }
      if (size === 1 && this.#shortest.steps.length === before) return;
      // Some mistakes need no step at all.
      size = size === 1 ? 1 : half(Math.min(size, this.#shortest.steps.length));
    }
  }

  /** A step that needs less is easier to understand. The last one is first, since it may need the others as they are. */
  async simplify(): Promise<void> {
    for (let at = this.#shortest.steps.length - 1; at >= 0 && !this.#isOver(); at -= 1) {
      const { steps } = this.#shortest;
      const step = steps[at];
      if (step !== undefined)
        await this.#keepOneOf(simplerThan(step).map((simpler) => steps.with(at, simpler)));
    }
  }

  /** One that does not fail each time gives way to a longer one. */
  async surest(): Promise<FailingSteps | undefined> {
    for (const failing of this.#found.toReversed().slice(0, this.#isOver() ? lateTries : Infinity)) {
      const times = Array.from({ length: timesAtTheEnd }, () => this.#once(failing.steps));
      const plays = await Promise.all(times);
      const [last] = plays;
      if (last !== undefined && plays.every((play) => play !== undefined))
        return { ...last, steps: failing.steps };
    }
    return undefined;
  }

  #isOver(): boolean {
    return this.#options.enough?.aborted === true;
  }

  /** Each candidate is played twice, so that half as many fit side by side. */
  get #width(): number {
    return Math.max(1, Math.floor(this.#options.atATime / timesInARow));
  }

  /** @returns the place of the first one that shows the mistake as well */
  async #keepOneOf(candidates: readonly (readonly Step[])[]): Promise<number | undefined> {
    if (this.#isOver()) return undefined;
    const failing = await Promise.all(candidates.map((steps) => this.#inARow(steps)));
    const at = failing.findIndex((one) => one !== undefined);
    const found = failing[at];
    if (found === undefined) return undefined;
    this.#shortest = found;
    this.#found.push(found);
    return at;
  }

  async #inARow(steps: readonly Step[]): Promise<FailingSteps | undefined> {
    let failing: FailingSteps | undefined = { steps, play: this.#shortest.play };
    for (let time = 0; time < timesInARow && failing !== undefined; time += 1)
      failing = await this.#once(failing.steps);
    return failing;
  }

  async #once(steps: readonly Step[]): Promise<FailingSteps | undefined> {
    const play = await this.#options.play(steps);
    const { rule: mistake } = this.#shortest.play;
    // Fewer steps must show the same mistake. Only a wrong answer may give way to the broken rule that causes it.
    if (play.outcome !== 'failed' || (play.rule !== mistake && mistake !== 'answers')) return undefined;
    return { steps: steps.slice(0, play.stepsRun), play };
  }
}

/** The fields that a step can do without, each by itself. */
const extras: { readonly [Name in Step['do']]?: readonly (keyof StepOf<Name>)[] } = {
  ask: ['term'],
  lead: ['term'],
  restart: ['power'],
  connect: ['beats', 'hears', 'late', 'open'],
  elect: ['late', 'against'],
  members: ['half', 'peers'],
  retry: ['open'],
  read: ['open'],
  swap: ['open'],
  transfer: ['open'],
};

function simplerThan(step: Step): readonly Step[] {
  const fields: Readonly<Record<string, unknown>> = step;
  const present = (extras[step.do] ?? []).filter((field) => fields[field] !== undefined);
  const plainer = present.map((field) => ({ ...step, [field]: undefined }));
  switch (step.do) {
    case 'append':
      return [
        ...[1, 2].filter((writes) => writes < step.writes).map((writes) => ({ ...step, writes })),
        ...(step.peers === 'all' ? [] : [{ ...step, peers: 'all' as const }]),
      ];
    case 'repeat':
      return step.back > 2 ? [{ do: 'repeat', back: 2, count: 1 }] : [];
    case 'connect':
      return step.to.length === 0 ? plainer : [...plainer, { ...step, to: [], beats: undefined }];
    case 'write':
      return (step.client ?? step.large ?? step.open) ? [{ do: 'write', key: step.key }] : [];
    default:
      return plainer;
  }
}

/** From a failed run to a small test: what each node went through is tried, the end of it first. */
import type { FailedRun } from './failed-run.ts';
import { shrink, type FailingSteps, type ShrinkOptions } from './shrink.ts';
import { votersMin } from '../reproducer/reproducer.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestResult } from '../runner/test-result.ts';
import { stepsOfRun } from './steps-of-run.ts';
import { missingFeature, type Scenario, type Step } from '../steps/steps.ts';

interface Candidate extends Scenario {
  /** The number of steps that the node went through in the whole run. */
  readonly whole: number;
}

export interface FailingCandidate extends FailingSteps, Omit<Candidate, 'steps'> {}

interface FindOptions extends Omit<ShrinkOptions, 'play'> {
  readonly play: (test: Scenario) => Promise<TestResult<CheckName>>;
}

/** Parts of a run with so many steps are tried, the last ones first. Some mistakes need an even number of voters. */
const rounds: readonly { readonly length: number; readonly without?: 1; readonly isThin?: true }[] = [
  { length: 15, isThin: true },
  { length: 40, isThin: true },
  { length: 15 },
  { length: 40, isThin: true, without: 1 },
  { length: 40 },
];
/** The parts overlap, since the steps that show a mistake may lie apart. */
const shift = 2 / 3;
/** The node soon has a snapshot, also if the run was long. */
const snapshotEntries = 8;

export function* candidatesOf(run: FailedRun): Iterable<Candidate> {
  const { voters } = run.facts.plan;
  const nodes = [...new Set([...run.suspects.filter((node) => voters.includes(node)), ...voters])];
  // Steps for which the nodes lacked a feature cannot have mattered.
  const isAble = (step: Step): boolean => missingFeature(step, run.facts.features) === undefined;
  const thin = nodes.map((node) => stepsOfRun(node, run, true).filter(isAble));
  const thick = nodes.map((node) => stepsOfRun(node, run).filter(isAble));
  const earlierParts = new Set<string>();
  for (const { length, without = 0, isThin = false } of rounds) {
    if (voters.length - without < votersMin) continue;
    const all = isThin ? thin : thick;
    const longest = Math.max(...all.map((steps) => steps.length));
    for (let end = longest; end > 0; end -= Math.ceil(shift * length))
      for (const [at, steps] of all.entries())
        for (const part of partsOf(steps, steps.length - longest + end, length)) {
          const name = JSON.stringify([without, part]);
          if (part.length === 0 || earlierParts.has(name)) continue;
          earlierParts.add(name);
          const whole = thick[at]?.length ?? 0;
          yield { voters: voters.length - without, snapshotEntries, steps: part, whole };
        }
  }
}

function* partsOf(steps: readonly Step[], to: number, length: number): Iterable<readonly Step[]> {
  const from = Math.max(0, to - length);
  const part = steps.slice(from, Math.max(0, to));
  const whole = [...stillInForce(steps.slice(0, from)), ...part.filter(isNotBehind)];
  yield whole;
  // Some mistakes show only between the two halves of a change of members.
  const halves = whole.filter((step, at) => !endsJoint(step, whole[at - 1]));
  if (halves.length < whole.length) yield halves;
  // The node can be behind at the beginning alone.
  const behind = part.findLastIndex((step) => step.do === 'behind');
  if (behind >= 0) yield part.slice(behind).filter((step, at) => at === 0 || isNotBehind(step));
}

function endsJoint(step: Step, before: Step | undefined): boolean {
  return step.do === 'members' && step.half !== true && before?.do === 'members' && before.half === true;
}

/** The configuration, the node's leadership and its connections stay until another step ends them. */
function stillInForce(steps: readonly Step[]): readonly Step[] {
  const last = (...names: readonly Step['do'][]): readonly Step[] =>
    steps.filter((step) => names.includes(step.do)).slice(-1);
  const [role] = last('elect', 'lead', 'restart');
  const leads: readonly Step[] = role?.do === 'elect' ? [role, { do: 'write', key: 'x' }] : [];
  return [...last('members'), ...leads, ...last('connect')];
}

const isNotBehind = (step: Step): boolean => step.do !== 'behind';

/** The first candidate that shows a mistake, with no more steps than it needs. */
export async function findReproducer(
  candidates: Iterable<Candidate>,
  options: FindOptions,
): Promise<FailingCandidate | undefined> {
  const { play, atATime, enough } = options;
  const waiting = [...candidates];
  let found: FailingCandidate | undefined;
  const lane = async (): Promise<void> => {
    while (found === undefined && enough?.aborted !== true) {
      const candidate = waiting.shift();
      if (candidate === undefined) return;
      const played = await play(candidate);
      if (played.outcome === 'failed')
        found ??= { ...candidate, steps: candidate.steps.slice(0, played.stepsRun), play: played };
    }
  };
  await Promise.all(Array.from({ length: atATime }, lane));
  if (found === undefined) return undefined;
  const first = found;
  const shortest = await shrink(first, { ...options, play: (steps) => play({ ...first, steps }) });
  return shortest && { ...first, ...shortest };
}

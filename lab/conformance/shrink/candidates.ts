/** Lists the scenarios that may reproduce a failed run, in the order in which they are tried. */
import { casesWithoutCrashPoints } from '../cases/all-cases.ts';
import type { CheckName } from '../harness/outcome.ts';
import { harnessNodes } from '../harness/settings.ts';
import type { TestCase } from '../harness/test-case.ts';
import { scenarioOfCase, votersMin } from '../reproducer/reproducer.ts';
import { missingFeature, type ReproducerScript, type ReproducerStep } from '../steps/steps.ts';
import type { FailedRun } from './failed-run.ts';
import { areRelated } from './same-violation.ts';
import { stepsOfRun } from './steps-of-run.ts';

export interface ReproducerCandidate extends ReproducerScript {
  /**
   * The number of steps in the whole failed run, as one node saw it. This scenario is an excerpt of those
   * steps. Undefined for a handwritten test case.
   */
  readonly runSteps?: number;
}

/**
 * A failed run may have violated several rules. The search first tries the test cases for the main rule, and
 * then at most this many test cases for related rules. Any further test cases are postponed to the end, to
 * leave time for replaying excerpts of the run.
 */
const earlyCasesMax = 50;

/**
 * Returns the scenarios that might reproduce a failed run, in groups. A group is tried only if the earlier
 * groups yield no reproducer. Handwritten test cases come first, because each takes about a second and needs
 * no shrinking.
 */
export function candidatesOf(run: FailedRun): readonly (readonly ReproducerCandidate[])[] {
  // Crash-point test cases are too slow for a search that replays each candidate many times.
  const cases = casesWithoutCrashPoints.filter(
    ({ isAdvice, needs = [] }) => isAdvice !== true && needs.every((need) => run.facts.features.has(need)),
  );
  const casesAbout = (violation: CheckName): readonly TestCase[] =>
    cases.filter(({ rule }) => rule === violation);
  const [mainViolation, ...others] = run.violations;
  if (mainViolation === undefined) return [];
  const main = casesAbout(mainViolation);
  const isRelated = (violation: CheckName): boolean => areRelated(mainViolation, violation);
  const secondary = roundRobin(others.filter(isRelated).map(casesAbout));
  // The run's other violations may come from another bug, so their test cases are the last resort.
  const unrelated = others.filter((violation) => !isRelated(violation)).flatMap(casesAbout);
  // If no test case targets any of the violated rules, try all test cases. The harness checks some rules in
  // every test case, so an unrelated test case may still trigger the bug.
  const late =
    main.length + secondary.length === 0 ? cases : [...secondary.slice(earlyCasesMax), ...unrelated];
  return [
    ...simplestFirst(main),
    ...simplestFirst(secondary.slice(0, earlyCasesMax)),
    stepCandidatesOf(run),
    ...simplestFirst(late),
  ];
}

/**
 * Splits test cases into two groups. Within a group, the quickest failure becomes the reproducer. A test case with
 * learners, snapshots or another optional feature would suggest that the bug lies there, so it is tried only if
 * the bug does not show without them.
 */
function simplestFirst(cases: readonly TestCase[]): ReproducerScript[][] {
  const isPlain = ({ needs = [] }: TestCase): boolean => needs.length === 0;
  return [cases.filter(isPlain), cases.filter((testCase) => !isPlain(testCase))].map(scenariosOf);
}

const scenariosOf = (cases: readonly TestCase[]): ReproducerScript[] =>
  cases.map((testCase) => scenarioOfCase(testCase));

/**
 * Interleaves the lists, so that one long list does not delay the others: [a1, a2], [b1] gives a1, b1, a2.
 */
function roundRobin<Item>(lists: readonly (readonly Item[])[]): readonly Item[] {
  const ranked = lists.flatMap((list) => list.map((item, rank) => ({ item, rank })));
  return ranked.toSorted((a, b) => a.rank - b.rank).map(({ item }) => item);
}

interface Round {
  /** The length of each candidate: how many consecutive steps it takes from the run. */
  readonly length: number;
  /** If true, the candidates omit the client requests that are not part of the evidence for the failure. */
  readonly isSparse: boolean;
  /**
   * If set, the candidates have one voter fewer than the run had. Some bugs need an even number of voters,
   * and runs usually have an odd number.
   */
  readonly removedVoters?: 1;
}

const rounds: readonly Round[] = [
  { length: 15, isSparse: true },
  { length: 40, isSparse: true },
  { length: 15, isSparse: false },
  { length: 40, isSparse: true, removedVoters: 1 },
  { length: 40, isSparse: false },
];
/**
 * Each round of the search tries at most this many excerpts of the run, the latest excerpts first. The limit
 * keeps an unsuccessful search short.
 */
const candidatesPerRoundMax = 15;
/**
 * The distance between the starts of two consecutive excerpts of the run, as a fraction of the excerpt
 * length. The excerpts overlap, so that the steps that trigger the bug are more likely to fall within one
 * excerpt.
 */
const stride = 2 / 3;
/**
 * The snapshot threshold of the candidates. It is small, so that the node takes a snapshot within a few
 * steps.
 */
const snapshotEntries = 8;

/**
 * Returns excerpts of the run, as scenarios that might reproduce its failure. The run is first converted into
 * one list of steps per node. Each entry of `rounds` then takes excerpts from those lists, working backwards
 * from the end of the run. At each position, the nodes in `run.suspects` come first.
 */
export function stepCandidatesOf(run: FailedRun): readonly ReproducerCandidate[] {
  const { voters } = run.facts.plan;
  const nodes = [...new Set([...run.suspects.filter((node) => voters.includes(node)), ...voters])];
  // Drop steps that need a feature that the nodes do not have. Such steps cannot have caused the failure.
  const isSupported = (step: ReproducerStep): boolean =>
    missingFeature(step, run.facts.features) === undefined;
  const sparse = nodes.map((node) => stepsOfRun(node, run, true).filter(isSupported));
  const full = nodes.map((node) => stepsOfRun(node, run).filter(isSupported));
  const seen = new Set<string>();
  function* candidatesIn({ length, isSparse, removedVoters }: Round): Generator<ReproducerCandidate> {
    const voterCount = Math.min(voters.length, harnessNodes.length) - (removedVoters ?? 0);
    if (voterCount < votersMin) return;
    const stepsByNode = isSparse ? sparse : full;
    const longest = Math.max(...stepsByNode.map((steps) => steps.length));
    for (let fromEnd = 0; fromEnd < longest; fromEnd += Math.ceil(stride * length))
      for (const [at, all] of stepsByNode.entries())
        for (const steps of variantsOfWindow(all, all.length - fromEnd, length)) {
          const key = JSON.stringify([voterCount, steps]);
          if (steps.length === 0 || seen.has(key)) continue;
          seen.add(key);
          yield { voters: voterCount, snapshotEntries, steps, runSteps: full[at]?.length ?? 0 };
        }
  }
  return rounds.flatMap((round) => [...candidatesIn(round).take(candidatesPerRoundMax)]);
}

function* variantsOfWindow(
  steps: readonly ReproducerStep[],
  end: number,
  length: number,
): Iterable<readonly ReproducerStep[]> {
  const start = Math.max(0, end - length);
  const window = steps.slice(start, Math.max(0, end));
  const plain = [...lastingSteps(steps.slice(0, start)), ...window.filter(isNotBehind)];
  yield plain;
  // Some bugs occur only in a joint configuration, so also try a variant that never leaves it.
  const stayingJoint = plain.filter((step, at) => !endsJoint(step, plain[at - 1]));
  if (stayingJoint.length < plain.length) yield stayingJoint;
  // A `behind` step is allowed only at the start of a scenario, so the variants above omit it. If the excerpt
  // has one, also try the part of the excerpt that starts there.
  const behind = window.findLastIndex((step) => step.do === 'behind');
  if (behind >= 0) yield window.slice(behind).filter((step, at) => at === 0 || isNotBehind(step));
}

function endsJoint(step: ReproducerStep, previous: ReproducerStep | undefined): boolean {
  return step.do === 'members' && step.half !== true && previous?.do === 'members' && previous.half === true;
}

/**
 * Returns a few steps that recreate the state at the start of an excerpt: the cluster configuration, whether
 * the node is leader, and which peers it can reach.
 * @param steps all steps of the run that precede the excerpt
 */
function lastingSteps(steps: readonly ReproducerStep[]): readonly ReproducerStep[] {
  const last = (...names: readonly ReproducerStep['do'][]): readonly ReproducerStep[] =>
    steps.filter((step) => names.includes(step.do)).slice(-1);
  const [role] = last('elect', 'lead', 'restart');
  const leads: readonly ReproducerStep[] = role?.do === 'elect' ? [role, { do: 'write', key: 'x' }] : [];
  return [...last('members'), ...leads, ...last('connect')];
}

const isNotBehind = (step: ReproducerStep): boolean => step.do !== 'behind';

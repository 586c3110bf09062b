/** Writes down what a failed run did, as scenarios from which shrinking can start. */
import type { Facts } from '../../check/facts/facts.ts';
import type { Judgement } from '../../check/verdict.ts';
import { defaultSnapshotEntries } from '../../formats/plan/generate/generate-plan.ts';
import { isRequest, restartsNodes } from '../../formats/plan/plan.ts';
import { onlyScenario } from '../../formats/plan/scenario/copies.ts';
import { quietPhaseName } from '../../formats/plan/scenario/planned-scenario.ts';
import { rateByDefault } from '../../formats/plan/scenario/scenario-file.ts';
import { failureTimeNs } from '../../results/report/failure-faults.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import type { ScenarioLine } from '../../scenario/scenario.ts';
import { duration, repaired, votersMin, type Draft } from './draft.ts';
import { linesOfHistory } from './lines-of-history.ts';

/** The clients get this long to write data in place of a part of the run that is left out. */
const omissionMs = 3_000;
/** Longer drafts could not be shrunk in time. */
const linesMax = 1_000;

/** Returns short guesses first, because each run takes seconds on real nodes. The last drafts are closest to the run. */
export function firstDrafts(judgement: Judgement): Draft[] {
  const { facts } = judgement;
  const { voters, workload, snapshotEntries } = facts.plan;
  const untilNs = failureTimeNs(judgement);
  const begun = begunScenarios(facts, untilNs);
  // A membership change that the lab has given up may still have had an effect.
  const steps = facts.steps.filter(
    ({ times, last }) => times[0] <= untilNs && (last.value.stage !== 'skipped' || last.f === 'membership'),
  );
  const lastScenarios = (count: number): string[] => [
    ...(count < begun.length ? [`sleep ${duration(omissionMs)}`] : []),
    ...inSequence(begun.slice(-count)),
  ];
  const lastFaults = (count: number, among = steps): string[] =>
    among.length === 0 ? [] : linesOfHistory(facts, among.slice(-count), untilNs, omissionMs);
  const guesses = [
    // Most bugs need only one family of faults, but may show long after it.
    ...[restartsNodes, isRequest].map((isOfFamily) =>
      lastFaults(
        2,
        steps.filter(({ fault }) => isOfFamily(fault)),
      ),
    ),
    lastScenarios(1),
    lastFaults(3),
    lastScenarios(2),
    lastFaults(10),
    lastScenarios(4),
    lastScenarios(Infinity),
    linesOfHistory(facts, steps, untilNs),
  ];
  const rate = Math.ceil(workload.rate);
  const settings = {
    nodes: voters.length,
    rate: rate === rateByDefault ? undefined : rate,
    compactEvery: snapshotEntries === defaultSnapshotEntries ? undefined : snapshotEntries,
  };
  const light = {
    nodes: Math.min(voters.length, votersMin),
    rate: rate < rateByDefault ? rate : undefined,
    lines: begun.length > 0 ? inSequence(begun.slice(-1)) : lastFaults(3),
  };
  return [light, ...guesses.map((lines) => ({ lines }))]
    .filter(({ lines }) => lines.length > 0 && lines.length <= linesMax)
    .map((own) => repaired({ ...settings, ...own }));
}

/** In another run, the failure may show this many lines later. */
const laterLines = 3;

/** Returns the scenario of a run that had only one, such as an episode, as far as it got. */
export function ownDraft({ facts: { plan, history } }: Judgement): Draft | undefined {
  const scenario = onlyScenario(plan);
  if (scenario === undefined) return undefined;
  const { nodes, rate, seed, compactEvery, actions } = scenario;
  const begun = history.flatMap(({ f, value }) => (f === 'scenario' ? (value.line ?? []) : []));
  const last = Math.max(actions[0]?.line ?? 0, ...begun) + laterLines;
  const lines = actions.filter(({ line }) => line <= last).map(({ text }) => text);
  return { nodes, rate, seed, compactEvery, lines };
}

/** Returns the episodes that one cluster of a search had begun when it failed, as one scenario. */
export function sequenceDraft(judgement: Judgement): Draft | undefined {
  const { plan } = judgement.facts;
  const begun = begunScenarios(judgement.facts, failureTimeNs(judgement));
  if (plan.schedule.length > 0 || plan.durationMs > 1 || begun.length === 0) return undefined;
  // In the run, a scenario that missed its state did not keep the later ones from playing.
  const tried = begun.map((actions, at) => (at === begun.length - 1 ? actions : actions.map(asOptional)));
  return repaired({
    nodes: plan.voters.length,
    rate: Math.ceil(plan.workload.rate),
    seed: plan.seed,
    compactEvery: plan.snapshotEntries,
    lines: inSequence(tried),
  });
}

/** Only the lines that wait for a state get `try`, because an operation with it would not wait for its success. */
function asOptional(action: ScenarioLine): ScenarioLine {
  const mayMiss = !action.isOptional && ['let', 'wait', 'elect'].includes(action.kind);
  return mayMiss ? { ...action, text: `try ${action.text}` } : action;
}

/** Returns the lines of each scenario of faults that had begun by this time. A line that did not succeed would end the draft. */
function begunScenarios({ plan, history }: Facts, untilNs: number): ScenarioLine[][] {
  const latest = new Map(
    history.flatMap(({ f, time, value }) =>
      f === 'scenario' && time <= untilNs ? [[value.name, value]] : [],
    ),
  );
  const begun = (plan.scenarios ?? []).filter(
    ({ name }) => name !== quietPhaseName && (latest.get(name)?.stage ?? 'skipped') !== 'skipped',
  );
  return begun.map(({ name, text }, at) => {
    const { stage, line: last = Infinity } = latest.get(name) ?? {};
    const { actions } = parseScenario(text, { nodes: plan.voters.length, onNoEffect: () => undefined });
    return actions.filter(({ line }) => stage !== 'missed' || line < last || at === begun.length - 1);
  });
}

/** Joins scenarios into one. As in a run, each begins on a recovered cluster. */
function inSequence([first = [], ...later]: readonly (readonly ScenarioLine[])[]): string[] {
  return [
    ...first.map(({ text }) => text),
    ...later.flatMap((actions) => ['end', 'converge', ...withOwnNames(actions)]),
  ];
}

/** `let a = follower` avoids the nodes that have a name, but those of an earlier scenario must not count. */
function withOwnNames(actions: readonly ScenarioLine[]): string[] {
  const names = new Set<string>();
  return actions.map((action) => {
    if (action.kind !== 'let') return action.text;
    const taken = [...names].join(' ') || 'leader';
    names.add(action.name);
    return action.count !== undefined && action.except === undefined
      ? `${action.text} except ${taken}`
      : action.text;
  });
}

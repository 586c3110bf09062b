/**
 * Builds a story, the step-by-step explanation of a failed run. Its steps are the evidence, the violation,
 * and the elections and faults that led to the violation.
 */
import { tracesIn } from '../../check/invariants/messages/message-traces.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { valueToWrite, type Operation } from '../../formats/history/operations.ts';
import { printedAt } from '../../formats/history/free-form-lines.ts';
import type { Traces } from '../../formats/history/trace.ts';
import { damageBefore, intolerance } from '../../check/damage.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Evidence, PropertyResult } from '../../check/property.ts';
import { stallsIn } from '../../check/stalled-nodes.ts';
import { lastWord } from '../../check/invariants/traces/applied-writes.ts';
import type { Judgement } from '../../check/verdict.ts';
import { withContext } from './context/with-context.ts';
import { describeViolationOf, describeProbableCause, describeCorrectBehaviour } from './describe-rule.ts';
import { type Election, type StoryEvent } from './story-events.ts';
import { explainViolation, type LocatedViolation } from './locate-violation.ts';
import { selectFinding } from './select-finding.ts';
import * as wording from './step-text.ts';
import type { Printout, StoryStep, Story } from './story.ts';
import type { Text } from './text.ts';
import { watchedCluster } from './watched-cluster.ts';

const operationsMax = 4;
const linesMax = 2;
const stallsMax = 2;

/**
 * Returns the first failed property. But nodes that lag behind are only a symptom if the cluster did not recover, and
 * a node's exit matters less than a Raft rule that was violated before it.
 */
export function failureToExplain(properties: readonly PropertyResult[]): PropertyResult | undefined {
  const failures = properties.filter(({ verdict }) => verdict === 'fail');
  const [first] = failures;
  const lineOf = ({ evidence }: PropertyResult): number => evidence[0]?.events.at(-1) ?? Infinity;
  if (first?.name === 'alive') {
    const violations = failures.filter(
      ({ concern, evidence }) => concern === 'safety' && evidence[0]?.rule !== undefined,
    );
    return violations.find((other) => lineOf(other) < lineOf(first)) ?? first;
  }
  const isLag = first?.name === 'status-promises' && first.concern === 'liveness';
  return failures.find(({ name }) => isLag && (name === 'converges' || name === 'recovers')) ?? first;
}

/** The headline, the terminal and three parts of the report all need the story. */
const stories = new WeakMap<Judgement, Story>();

/** Returns the step-by-step explanation of a failed run, or undefined if the run did not fail. */
export function buildStory(judgement: Judgement): Story | undefined {
  const failed = failureToExplain(judgement.properties);
  if (judgement.verdict !== 'fail' || failed === undefined) return undefined;
  const story = stories.get(judgement) ?? storyOf(failed, judgement);
  stories.set(judgement, story);
  return story;
}

function storyOf(failed: PropertyResult, judgement: Judgement): Story {
  const { facts } = judgement;
  const { evidence, core, violation, certainty } = selectFinding(failed, judgement);
  const observed = certainty === 'inferred' ? undefined : violation;
  const traces = tracesIn(facts);
  const key = core[0]?.key;
  const damage = damageBefore(evidence, facts)
    .slice(-linesMax)
    .map(({ node, time }): StoryEvent => ({
      atNs: time,
      describe: () => wording.nodeChange('damaged', [node]),
    }));
  const symptom =
    damage.length > 0
      ? { en: intolerance, zh: '集群不能容忍文件损坏' }
      : (differentStatesIn(evidence, facts) ?? wording.headline(failed.name, key));
  const events = withContext(
    [...damage, ...requiredEvents(failed, evidence, core, observed, facts)],
    violation,
    facts,
    traces,
  );
  const marked = entriesOf(core, observed, traces);
  const clusterAt = watchedCluster(facts, traces);
  const isUnshown = certainty === 'observed' && events.every(({ mark }) => mark !== 'violation');
  return {
    headline:
      violation && certainty === 'found'
        ? describeViolationOf(violation.rule, violation.node, violation.role)
        : symptom,
    evidence,
    rule: violation?.rule,
    certainty,
    isDiagnosisObserved: observed !== undefined && observed.rule === judgement.cause?.rule,
    probableCause:
      violation && certainty === 'inferred'
        ? describeProbableCause(violation.rule, violation.node, violation.role)
        : undefined,
    steps: events.map((event): StoryStep => {
      const { atNs, describe, mark, isDecisive } = event;
      const moment = clusterAt(atNs);
      const stepText = describe(moment);
      const own = mark === 'violation' ? violation?.node : undefined;
      const node = stepText.node ?? ('node' in event ? (event as Election).node : own);
      return {
        atNs,
        mark,
        isDecisive,
        moment,
        printed: event.printed ?? printedBy(node, atNs, facts),
        ...stepText,
      };
    }),
    node: violation?.node,
    faultyBehaviour:
      observed && (observed.details !== undefined || isUnshown) ? explainViolation(observed) : undefined,
    symptom: wording.finding(failed.name, key, firstSentence(evidence.summary), evidence.anomaly),
    correctBehaviour: violation && describeCorrectBehaviour(violation.rule, violation.role),
    key,
    marked,
  };
}

/** Returns a headline if the evidence consists of two different hashes at one applied index. */
function differentStatesIn({ events }: Evidence, { history }: Facts): Text | undefined {
  const [one, other] = events.map((line) => {
    const event = history[line];
    if (event?.f === 'digest') return { node: event.node, ...event.value };
    return event?.f === 'status' ? { node: event.node, ...event.value.status } : undefined;
  });
  if (one?.appliedIndex === undefined || one.appliedIndex !== other?.appliedIndex) return undefined;
  const hashes = new Set([one.appliedHash, other.appliedHash].filter((hash) => hash !== undefined));
  return hashes.size > 1 ? wording.differentStates([one.node, other.node], one.appliedIndex) : undefined;
}

function printedBy(node: NodeId | undefined, atNs: number, { logs }: Facts): Printout | undefined {
  const lines = node === undefined || logs === undefined ? [] : printedAt(logs, node, atNs);
  return node === undefined || lines.length === 0 ? undefined : { node, lines };
}

function firstSentence(text: string): string {
  return text.split(/(?<=[^.]\.) (?=\p{Lu})/u, 1)[0] ?? text;
}

/**
 * Returns the events that the explanation of a failure must include: the client responses that contradict
 * each other, and the rule violation. If the violation is itself one of those responses, it is listed only
 * once.
 */
function requiredEvents(
  { name, concern }: PropertyResult,
  { events }: Evidence,
  core: readonly Operation[],
  violation: LocatedViolation | undefined,
  facts: Facts,
): readonly StoryEvent[] {
  const last = events.at(-1);
  const endNs = last === undefined ? facts.endNs : (facts.history[last]?.time ?? facts.endNs);
  const own = violationEvents(violation);
  const first = facts.history[events[0] ?? -1];
  if (concern === 'liveness')
    return [
      ...(first?.f === 'quiet'
        ? [{ atNs: first.time, describe: () => wording.quietPhase(first.value.nodes) }]
        : []),
      ...own,
      ...stallsIn(facts)
        .slice(0, stallsMax)
        .map(({ node, fromNs, waits }): StoryEvent => {
          const sentence = wording.stall(node);
          return {
            atNs: fromNs,
            describe: () => sentence,
            printed: { node, lines: waits, isEvidence: true },
          };
        }),
      {
        atNs: endNs,
        describe: () => ({ sentence: wording.headline(name, undefined) }),
        mark: 'symptom',
        isLast: true,
      },
    ];
  const operations = selectOperations(core, violation?.operation);
  const final = operations.toSorted((a, b) => momentOf(a) - momentOf(b)).at(-1);
  const responses = operations.map((operation): StoryEvent => ({
    atNs: momentOf(operation),
    describe: () => wording.response(operation, core),
    operation,
    ...(operation === violation?.operation
      ? { mark: 'violation' }
      : operation === final && { mark: 'symptom' }),
  }));
  const lines = core.length > 0 ? [] : events.flatMap((line) => eventsOf(facts.history[line], violation));
  const fromOutside = [...responses, ...lines.slice(-linesMax)];
  const all = [...own, ...fromOutside];
  // If the evidence contains no client response or node status, use a single step that names the failed
  // property.
  return all.length > 0
    ? all
    : [{ atNs: endNs, describe: () => ({ sentence: wording.headline(name, undefined) }), mark: 'symptom' }];
}

/**
 * Returns the step that shows a rule violation. If the violation contradicts an earlier vote, a step for that
 * vote comes first. Returns no steps if the violation is a response to a client.
 */
function violationEvents(violation: LocatedViolation | undefined): readonly StoryEvent[] {
  if (violation?.atNs === undefined || violation.operation !== undefined) return [];
  const { atNs, details } = violation;
  const sentence = explainViolation(violation);
  const { line, vote } = details ?? {};
  const title = details && line && wording.traceEventTitle(details.node, line);
  // If the violation is detected when a node restarts, keep the full sentence, which describes the state that
  // the node recovered. The title alone would only mention the restart.
  const stepText = line?.raft === 'start' ? { sentence } : wording.violation(title, sentence);
  const own: StoryEvent = { atNs, describe: () => stepText, mark: 'violation' };
  return vote === undefined
    ? [own]
    : [
        {
          atNs: vote.atNs,
          describe: () => wording.nodeAction(wording.traceEventTitle(vote.node, vote.line)),
        },
        own,
      ];
}

/**
 * Converts a node's status response, exit or failed start to a step of the explanation. Other history events
 * produce no step.
 */
function eventsOf(event: HistoryEvent | undefined, violation: LocatedViolation | undefined): StoryEvent[] {
  if (event?.f !== 'status' && event?.f !== 'exit' && event?.f !== 'start-failed') return [];
  // The simulator terminates a node that violates an invariant. The violation already has a step, so omit the
  // exit.
  if (event.node === violation?.node && event.time === violation.atNs) return [];
  const { node, time: atNs } = event;
  if (event.f === 'status')
    return [
      { atNs, describe: () => wording.status(node, event.value.status), mark: 'symptom', reporter: node },
    ];
  const isAtStart = event.f === 'start-failed';
  const stepText = wording.nodeChange(isAtStart ? 'start-failed' : 'ended', [node]);
  return [{ atNs, describe: () => stepText, mark: 'symptom', lost: { node, isAtStart } }];
}

/** Returns an operation's completion time, or its invocation time if it never completed. */
function momentOf({ startNs, endNs }: Operation): number {
  return endNs === Infinity ? startNs : endNs;
}

/**
 * Selects at most `operationsMax` operations to show, in this order of priority: the last operation, the
 * operation that violates the rule, the write whose value the last operation read, and the most recent
 * remaining operations.
 */
function selectOperations(
  core: readonly Operation[],
  violating: Operation | undefined,
): readonly Operation[] {
  const all = violating === undefined || core.includes(violating) ? core : [...core, violating];
  if (all.length <= operationsMax) return all;
  const inOrder = all.toSorted((a, b) => momentOf(b) - momentOf(a));
  const [final] = inOrder;
  const value = final?.completion?.f === 'read' ? final.completion.value : undefined;
  const source = all.find((operation) => valueToWrite(operation) === value);
  const wanted = [final, violating, source, ...inOrder].filter((operation) => operation !== undefined);
  return [...new Set(wanted)].slice(0, operationsMax);
}

/**
 * Returns the log indexes to highlight: the entries that hold the writes in the evidence, and the entry that
 * the violation concerns.
 */
function entriesOf(
  core: readonly Operation[],
  violation: LocatedViolation | undefined,
  traces: Traces,
): readonly number[] {
  const violating = violation?.operation === undefined ? [] : [violation.operation];
  const values = new Set([...core, ...violating].flatMap((operation) => valueToWrite(operation) ?? []));
  const found = [...traces.values()].flatMap((trace) =>
    trace.flatMap(({ line }) =>
      line.raft === 'append' && values.has(lastWord(line.command)) ? [line.index] : [],
    ),
  );
  return [...new Set([...(violation?.details?.indexes ?? []), ...found.toSorted((a, b) => b - a)])];
}

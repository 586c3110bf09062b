/**
 * Builds a story, the step-by-step explanation of a failed run. Its steps are the evidence, the violation,
 * and the faults and elections around them.
 */
import { isFailure } from '../../check/check-result.ts';
import { tracesIn } from '../../check/invariants/messages/message-traces.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { valueToWrite, type Operation } from '../../formats/history/operations.ts';
import { printedAt } from '../../formats/history/free-form-lines.ts';
import type { Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { firstSentence } from '../../check/format.ts';
import type { PropertyResult } from '../../check/property.ts';
import { lastWord } from '../../check/invariants/traces/applied-writes.ts';
import { worstFailures } from '../../check/severity.ts';
import type { Judgement } from '../../check/verdict.ts';
import { withContext } from './with-context.ts';
import { describeViolationOf, describeCorrectBehaviour } from './describe-rule.ts';
import { explainViolation, type LocatedViolation } from './locate-violation.ts';
import { selectFinding } from './select-finding.ts';
import type { Printout, StoryStep, Story } from './story.ts';
import type { Text } from './text.ts';
import { watchedCluster } from './watched-cluster.ts';
import { evidenceEvents } from './evidence-events.ts';
import { harmIn, propertyHeadline, staleOperation } from './harm.ts';
import { isShrunkPlan } from '../../formats/plan/scenario/shrunk.ts';

/**
 * Returns the first failed property of the worst severity. But nodes that lag behind are only a symptom if the cluster
 * did not recover, and a node's exit matters less than a Raft rule that was violated before it.
 */
export function failureToExplain(properties: readonly PropertyResult[]): PropertyResult | undefined {
  const failures = worstFailures(properties);
  const first = failures[0] ?? properties.find(isFailure);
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

const latestValue: Text = {
  en: 'Once a value is acknowledged or read, no later operation sees an older one.',
  zh: '一个操作看到的值，不早于它开始之前已被确认或读到的值。',
};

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
  const { evidence, core, violation, isOwn } = selectFinding(failed, judgement);
  const traces = tracesIn(facts);
  const key = core[0]?.key;
  const events = withContext(evidenceEvents(failed, evidence, core, violation, facts), violation, facts);
  const marked = entriesOf(core, violation, traces);
  const clusterAt = watchedCluster(facts, traces);
  const headline =
    harmIn(failed.name, evidence, core, facts) ??
    (violation && isOwn === true
      ? describeViolationOf(violation.rule, violation.node)
      : propertyHeadline(failed.name, key));
  return {
    headline,
    evidence,
    rule: violation?.rule,
    isShrunk: isShrunkPlan(facts.plan),
    isDiagnosisObserved: violation !== undefined && violation.rule === judgement.cause?.rule,
    steps: events.map((event): StoryStep => {
      const { atNs, describe, mark, isFault, isInstall, nodes = [], span } = event;
      const moment = clusterAt(event.momentNs ?? atNs);
      const { label, ...stepText } = describe(moment);
      const own = mark === 'violation' ? violation?.node : undefined;
      const node = stepText.node ?? event.actor ?? own;
      return {
        atNs,
        mark,
        isFault,
        isInstall,
        isEvidence: event.isEvidence === true,
        isKey: event.isKey === true,
        bar: { nodes, fromNs: atNs, toNs: atNs, ...span, label: label ?? stepText.sentence },
        moment,
        printed: event.printed ?? printedBy(node, atNs, facts),
        ...stepText,
      };
    }),
    node: violation?.node,
    faultyBehaviour: violation && explainViolation(violation),
    symptom: { en: firstSentence(evidence.summary), zh: headline.zh },
    expected: staleOperation(evidence, core) && latestValue,
    correctBehaviour: violation && describeCorrectBehaviour(violation.rule),
    key,
    marked,
  };
}

function printedBy(node: NodeId | undefined, atNs: number, { logs }: Facts): Printout | undefined {
  const lines = node === undefined || logs === undefined ? [] : printedAt(logs, node, atNs);
  return node === undefined || lines.length === 0 ? undefined : { node, lines };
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

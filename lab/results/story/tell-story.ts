/** Chooses the steps of a failure: the evidence, the mistake, and the elections and faults between them. */
import { tracesIn } from '../../formats/history/message-traces.ts';
import type { HistoryEvent, NodeId } from '../../formats/history/history.ts';
import { valueToWrite, type Operation } from '../../formats/history/operations.ts';
import { printedAt } from '../../formats/history/own-lines.ts';
import type { Traces } from '../../formats/history/trace.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Evidence, PropertyResult } from '../../check/property.ts';
import { stallsIn } from '../../check/standstills.ts';
import { lastWord } from '../../check/invariants/places.ts';
import type { Judgement } from '../../check/verdict.ts';
import { didWrong, doneRight } from './deeds/deeds.ts';
import { disruptionsIn, electionsIn, type Disruption, type Election, type Happening } from './happenings.ts';
import { mistakeIn, type NodeMistake } from './mistake.ts';
import * as wording from './step-words.ts';
import type { Printout, StoryStep, Story } from './story.ts';
import { watchedCluster } from './watched-cluster.ts';

/** More steps than these are no longer a story. */
const stepsMax = 8;
const operationsMax = 4;
const linesMax = 2;
const stallsMax = 2;
/** A node leads when it says so to the others, and both are heard at about the same time. */
const sameMomentNs = 5e7;

/** Undefined of a run that did not fail. */
export function buildStory({ facts, verdict, properties, cause }: Judgement): Story | undefined {
  const failed = properties.find((property) => property.verdict === 'fail');
  if (verdict !== 'fail' || failed === undefined) return undefined;
  const evidence = failed.evidence[0] ?? { summary: `${failed.name} does not hold.`, events: [] };
  const traces = tracesIn(facts);
  const core = facts.operations.filter(({ invoke }) => evidence.events.includes(invoke.index));
  const mistake = mistakeIn(cause, core, facts, properties);
  const key = core[0]?.key;
  const happenings = chosen(essentials(failed, evidence, core, mistake, facts), mistake, facts, traces);
  const marked = entriesOf(core, mistake, traces);
  const clusterAt = watchedCluster(facts, traces, key, marked);
  return {
    headline: mistake ? didWrong(mistake.rule, mistake.node) : wording.headline(failed.name, key),
    rule: cause?.rule,
    steps: happenings.map((happening): StoryStep => {
      const { atNs, words, mark } = happening;
      const { moment, part } = clusterAt(atNs);
      const stepWords = words(moment);
      const own = mark === 'mistake' ? mistake?.node : undefined;
      const node = stepWords.node ?? ('node' in happening ? (happening as Election).node : own);
      return {
        atNs,
        mark,
        moment,
        part,
        printed: happening.printed ?? printedBy(node, atNs, facts),
        ...stepWords,
      };
    }),
    node: mistake?.node,
    did: mistake?.deed && mistake.says,
    seen: wording.finding(failed.name, key, firstSentence(evidence.summary)),
    does: cause && doneRight(cause.rule),
    key,
    marked,
  };
}

function printedBy(node: NodeId | undefined, atNs: number, { logs }: Facts): Printout | undefined {
  const lines = node === undefined || logs === undefined ? [] : printedAt(logs, node, atNs);
  return node === undefined || lines.length === 0 ? undefined : { node, lines };
}

function firstSentence(text: string): string {
  return text.split(/(?<=[^.]\.) (?=\p{Lu})/u, 1)[0] ?? text;
}

/** The necessary steps: the answers that contradict each other, and the mistake if it is none of them. */
function essentials(
  { name, concern }: PropertyResult,
  { events }: Evidence,
  core: readonly Operation[],
  mistake: NodeMistake | undefined,
  facts: Facts,
): readonly Happening[] {
  const last = events.at(-1);
  const endNs = last === undefined ? facts.endNs : (facts.history[last]?.time ?? facts.endNs);
  const own = ownHappenings(mistake);
  if (concern === 'liveness')
    return [
      ...own,
      ...stallsIn(facts)
        .slice(0, stallsMax)
        .map(({ node, fromNs, waits }): Happening => {
          const says = wording.standstill(node);
          return { atNs: fromNs, words: () => says, printed: { node, lines: waits } };
        }),
      {
        atNs: endNs,
        words: () => wording.absence(wording.headline(name, undefined)),
        mark: 'harm',
        isLast: true,
      },
    ];
  const operations = fewest(core, mistake?.operation);
  const final = operations.toSorted((a, b) => momentOf(a) - momentOf(b)).at(-1);
  const answers = operations.map((operation): Happening => ({
    atNs: momentOf(operation),
    words: () => wording.answer(operation),
    ...(operation === mistake?.operation ? { mark: 'mistake' } : operation === final && { mark: 'harm' }),
  }));
  const lines = core.length > 0 ? [] : events.flatMap((line) => happeningOf(facts.history[line], mistake));
  const fromOutside = [...answers, ...lines.slice(-linesMax)];
  const all = [...own, ...fromOutside];
  // Evidence without an answer or a status has a step with the headline.
  return all.length > 0
    ? all
    : [{ atNs: endNs, words: () => wording.symptom(wording.headline(name, undefined)), mark: 'harm' }];
}

/** The mistake, unless it was an answer, and the vote that it contradicts. */
function ownHappenings(mistake: NodeMistake | undefined): readonly Happening[] {
  if (mistake?.atNs === undefined || mistake.operation !== undefined) return [];
  const { atNs, says, deed } = mistake;
  const { line, vote } = deed ?? {};
  const title = deed && line && wording.actTitle(deed.node, line);
  // For a start, the sentence tells the state that the node found, which says more than the start itself.
  const words = line?.raft === 'start' ? { title: title ?? says, says } : wording.breach(title, says);
  const own: Happening = { atNs, words: () => words, mark: 'mistake' };
  return vote === undefined
    ? [own]
    : [{ atNs: vote.atNs, words: () => wording.act(wording.actTitle(vote.node, vote.line)) }, own];
}

/** Evidence that is no client's. */
function happeningOf(event: HistoryEvent | undefined, mistake: NodeMistake | undefined): Happening[] {
  if (event?.f !== 'status' && event?.f !== 'exit') return [];
  // The simulator ends a node at its mistake.
  if (event.node === mistake?.node && event.time === mistake.atNs) return [];
  const { node, time: atNs } = event;
  const words =
    event.f === 'exit' ? wording.nodeChange('ended', [node]) : wording.status(node, event.value.status);
  return [{ atNs, words: () => words, mark: 'harm' }];
}

/** The time of the answer or, without one, of the request. */
function momentOf({ startNs, endNs }: Operation): number {
  return endNs === Infinity ? startNs : endNs;
}

/** The last answer, the write that it shows, the last ones that it misses, and the mistake. */
function fewest(core: readonly Operation[], wrong: Operation | undefined): readonly Operation[] {
  const all = wrong === undefined || core.includes(wrong) ? core : [...core, wrong];
  if (all.length <= operationsMax) return all;
  const inOrder = all.toSorted((a, b) => momentOf(b) - momentOf(a));
  const [final] = inOrder;
  const value = final?.completion?.f === 'read' ? final.completion.value : undefined;
  const source = all.find((operation) => valueToWrite(operation) === value);
  const wanted = [final, wrong, source, ...inOrder].filter((one) => one !== undefined);
  return [...new Set(wanted)].slice(0, operationsMax);
}

/** Adds, if there is room, the elections and the faults that ended the leadership before. */
function chosen(
  needed: readonly Happening[],
  mistake: NodeMistake | undefined,
  facts: Facts,
  traces: Traces,
): readonly Happening[] {
  const elections = electionsIn(facts, traces);
  const disruptions = disruptionsIn(facts);
  const isOwn = ({ node, term, atNs }: Election): boolean => {
    if (node !== mistake?.node || mistake.operation !== undefined) return false;
    const { line } = mistake.deed ?? {};
    if (line?.raft === 'leader') return term === line.term;
    return mistake.rule === 'elected-by-quorum' && Math.abs(atNs - (mistake.atNs ?? 0)) < sameMomentNs;
  };
  const own = elections.find(isOwn);
  // A wrong election is one step, not two.
  const happenings = own === undefined ? needed : needed.filter(({ atNs }) => atNs !== mistake?.atNs);
  const isRestart = mistake?.deed?.line?.raft === 'start';
  // For a restart it does not matter which node leads.
  const led = happenings.filter(({ atNs }) => !isRestart || atNs !== mistake.atNs);
  const before = [...led, ...(own ? [own] : [])].toSorted((a, b) => b.atNs - a.atNs);
  const leaders = new Set<Election>();
  for (const { atNs } of before) {
    const leader = elections.findLast((election) => election.atNs <= atNs);
    if (leader !== undefined) leaders.add(leader);
  }
  if (own !== undefined) leaders.delete(own);
  const causes = new Set<Disruption>();
  for (const election of [...(own ? [own] : []), ...leaders]) {
    const predecessor = elections.findLast(({ atNs }) => atNs < election.atNs);
    const reason = predecessor && reasonBetween(predecessor, election, disruptions);
    if (reason !== undefined) causes.add(reason);
  }
  // If the cluster does nothing, the last repair is a step.
  const healed = happenings.some(({ isLast }) => isLast) ? disruptions.findLast(isRepair) : undefined;
  const fall = isRestart ? lastCrashOf(mistake.node, mistake.atNs, disruptions) : undefined;
  const room = stepsMax - happenings.length - (own ? 1 : 0);
  const context = [...new Set([fall, healed, ...leaders, ...causes])]
    .filter((one) => one !== undefined)
    .slice(0, Math.max(0, room));
  return [...happenings, ...(own ? [{ ...own, mark: 'mistake' as const }] : []), ...context].toSorted(
    (a, b) => a.atNs - b.atNs,
  );
}

/** The last fault that struck the leader before the next election, or else the last fault of any node. */
function reasonBetween(
  leader: Election,
  next: Election,
  disruptions: readonly Disruption[],
): Disruption | undefined {
  const between = disruptions.filter(
    ({ atNs, change }) =>
      atNs > leader.atNs &&
      atNs < next.atNs &&
      (change === 'cut' || change === 'killed' || change === 'paused' || change === 'ended'),
  );
  return between.findLast(({ nodes }) => nodes.includes(leader.node)) ?? between.at(-1);
}

function lastCrashOf(
  node: NodeId | undefined,
  atNs = 0,
  disruptions: readonly Disruption[],
): Disruption | undefined {
  return disruptions.findLast(
    (one) =>
      one.atNs < atNs &&
      (one.change === 'killed' || one.change === 'ended') &&
      one.nodes.includes(node ?? ''),
  );
}

function isRepair({ change }: Disruption): boolean {
  return change === 'healed' || change === 'started' || change === 'resumed';
}

/** The log entries of the writes in the evidence, and that of the mistake. */
function entriesOf(
  core: readonly Operation[],
  mistake: NodeMistake | undefined,
  traces: Traces,
): readonly number[] {
  const wrong = mistake?.operation === undefined ? [] : [mistake.operation];
  const values = new Set([...core, ...wrong].flatMap((operation) => valueToWrite(operation) ?? []));
  const found = [...traces.values()].flatMap((trace) =>
    trace.flatMap(({ line }) =>
      line.raft === 'append' && values.has(lastWord(line.command)) ? [line.index] : [],
    ),
  );
  const { line } = mistake?.deed ?? {};
  return [...new Set([...found, ...(line !== undefined && 'index' in line ? [line.index] : [])])];
}

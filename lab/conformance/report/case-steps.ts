/** Divides the transcript of a test case into the steps of the step-by-step view. */
import { initialNode, unknownTerm, type NodeMoment, type TimeWindow } from '../../results/diagram/moment.ts';
import type { LabelledMessages } from '../../results/report/labelled-messages.ts';
import type { ViewerStep } from '../../results/report/viewer.ts';
import type { StepMark } from '../../results/story/story.ts';
import { names, untranslated } from '../../results/story/text.ts';
import type { LogPart } from '../../results/story/watched-cluster.ts';
import { unknownState, type KnownState } from '../harness/known-state.ts';
import { realNode } from '../harness/settings.ts';
import { isSetup, type TranscriptEntry } from '../harness/transcript.ts';
import { describeLine, mergedLines, type Line } from './transcript-lines.ts';

/** How a test case that did not pass ends. */
export interface Ending {
  readonly mark: StepMark;
  /** Whether the last key message of the node shows the failure. If none does, the ending is a step of its own. */
  readonly isMessage: boolean;
  readonly atMs: number;
  readonly title: string;
  readonly sentence: string;
  readonly hasExited?: boolean | undefined;
}

interface NumberedLine extends Line {
  readonly number: number | undefined;
}

/** A request or an event, and the responses that follow it. */
type Exchange = readonly [NumberedLine, ...NumberedLine[]];

const nsPerMs = 1e6;
/** A busy machine spreads out the copies of a broadcast. This is still less than a heartbeat interval. */
const broadcastMs = 25;
const stepsMax = 30;
const setupStepsMax = 8;
const exchangeLinesMax = 4;
const labelsMax = 6;
const earlierKeysMax = 3;
const entriesShown = 10;

export function caseSteps(transcript: readonly TranscriptEntry[], ending?: Ending): ViewerStep[] {
  let count = 0;
  const lines = mergedLines(transcript, broadcastMs).map((line) => ({
    ...line,
    number: line.kind === 'event' ? undefined : (count += 1),
  }));
  const nodesAfter = statesIn(transcript);
  const witness = lines.findLast(
    ({ isKey, from, kind }) =>
      ending?.isMessage === true && isKey === true && kind !== 'event' && from.has(realNode),
  );
  const stepOf = (own: readonly NumberedLine[], upTo: number, atMs: number) => {
    const before = lines.slice(0, upTo);
    const nodes = nodesAfter(before);
    return {
      atNs: atMs * nsPerMs,
      node: realNode,
      moment: { atNs: atMs * nsPerMs, nodes, transmissions: [], cuts: [] },
      part: partOf(nodes),
      printed: undefined,
      messages: messagesOf(own, before, (line) => nodesAfter(lines.slice(0, lines.indexOf(line) + 1))),
    };
  };
  const steps = selected(withoutRepeats(exchangesIn(lines, witness))).map((exchange): ViewerStep => {
    const [first] = exchange;
    const last = exchange.at(-1) ?? first;
    return {
      ...stepOf(exchange, lines.indexOf(last) + 1, first.atMs),
      title: untranslated(titleOf(first)),
      sentence: untranslated(sentenceOf(exchange)),
      isKey: exchange.some(({ isKey }) => isKey === true),
      mark: last === witness ? ending?.mark : undefined,
    };
  });
  if (ending === undefined || witness !== undefined || steps.length === 0) return steps;
  const end = stepOf([], lines.length, Math.max(ending.atMs, transcript.at(-1)?.atMs ?? 0));
  const nodes = end.moment.nodes.map((node): NodeMoment =>
    node.id === realNode && ending.hasExited === true ? { ...node, state: 'down' } : node,
  );
  const { title, sentence, mark } = ending;
  const texts = { title: untranslated(title), sentence: untranslated(sentence) };
  return [...steps, { ...end, ...texts, moment: { ...end.moment, nodes }, mark }];
}

function exchangesIn(lines: readonly NumberedLine[], witness: NumberedLine | undefined): Exchange[] {
  const exchanges: [NumberedLine, ...NumberedLine[]][] = [];
  for (const line of lines) {
    const open = exchanges.at(-1);
    const isResponse = open !== undefined && open[0].kind !== 'answer' && responds(line, open[0]);
    if (isResponse && open.length < exchangeLinesMax && open.at(-1) !== witness) open.push(line);
    else exchanges.push([line]);
  }
  return exchanges;
}

function responds({ kind, from, to }: Line, request: Line): boolean {
  const overlap = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean => [...a].some((id) => b.has(id));
  return kind === 'answer' && overlap(from, request.to) && overlap(to, request.from);
}

/** Of a series of similar exchanges, such as the retries of a request, keeps the first, the last and the key ones. */
function withoutRepeats(exchanges: readonly Exchange[]): Exchange[] {
  const shapes = exchanges.map((lines) =>
    lines.map((line) => describeLine(line).replaceAll(/\b\d+/g, '')).join(),
  );
  return exchanges.filter(
    (lines, at) =>
      shapes[at] !== shapes[at - 1] ||
      shapes[at] !== shapes[at + 1] ||
      lines.some(({ isKey }) => isKey === true),
  );
}

/** Of too many exchanges, keeps those with key messages, the faults, the first ones and the last ones. */
function selected(exchanges: readonly Exchange[]): Exchange[] {
  const having = (matches: (line: Line) => boolean): Exchange[] =>
    exchanges.filter((exchange) => exchange.some(matches));
  const keys = having(({ isKey }) => isKey === true);
  const others = [
    ...having(isSetup).slice(-setupStepsMax),
    ...exchanges.slice(0, 3),
    ...exchanges.toReversed(),
  ];
  const kept = new Set([...new Set([...keys, ...others])].slice(0, Math.max(stepsMax, keys.length)));
  return exchanges.filter((exchange) => kept.has(exchange));
}

/** Returns a function that gives the states after some lines. A transcript of an earlier release has none. */
function statesIn(transcript: readonly TranscriptEntry[]): (lines: readonly Line[]) => NodeMoment[] {
  const named = transcript.flatMap(({ from, to, nodes = [] }) => [from, to, ...nodes.map(({ id }) => id)]);
  const ids = [...new Set([realNode, ...named.toSorted()])].filter((id) => id !== 'client');
  return (lines) => {
    const known = transcript[Math.max(-1, ...lines.map(({ position }) => position))]?.nodes ?? [];
    return ids.map((id) => momentOf(known.find((node) => node.id === id) ?? unknownState(id, 'up')));
  };
}

function momentOf(known: KnownState): NodeMoment {
  const { id, state, role = 'unknown', term = unknownTerm, vote, entries } = known;
  const { snapshotIndex = 0, commitIndex = 0, lastIndex = entries.at(-1)?.index ?? snapshotIndex } = known;
  const unknown = [
    ...(vote === undefined ? (['votedFor'] as const) : []),
    ...(['commitIndex', 'lastIndex'] as const).filter((field) => known[field] === undefined),
  ];
  const log = { entries, snapshotIndex, commitIndex, lastIndex, flushedIndex: lastIndex };
  return { ...initialNode(id), state, role, term, votedFor: vote ?? null, ...log, unknown };
}

/** Shows the end of the longest log, unless the node's log and those of its peers differ much earlier. */
function partOf([node, ...peers]: readonly NodeMoment[]): LogPart {
  const ends = [node?.lastIndex ?? 0, Math.max(0, ...peers.map(({ lastIndex }) => lastIndex))];
  const from = Math.min(
    Math.max(...ends) - entriesShown + 1,
    ...ends.filter((end) => end > 0).map((end) => end - 2),
  );
  return { from: Math.max(1, from), count: entriesShown };
}

/** Returns the step's own lines, after the earlier key messages and as many recent lines as fit. */
function messagesOf(
  own: readonly NumberedLine[],
  upToStep: readonly NumberedLine[],
  nodesAfter: (line: NumberedLine) => readonly NodeMoment[],
): LabelledMessages {
  const keys = upToStep.filter((line) => line.isKey === true && !own.includes(line)).slice(-earlierKeysMax);
  const room = Math.max(labelsMax, own.length + keys.length);
  const kept = new Set([...new Set([...own, ...keys, ...upToStep.toReversed()])].slice(0, room));
  const lines = upToStep.filter((line) => kept.has(line));
  return {
    arrows: arrowsOf(lines, room, nodesAfter),
    labels: lines.map((line, at) => ({
      number: line.number,
      topic: line.topic,
      atNs: line.atMs * nsPerMs,
      text: describeLine(line),
      isKey: line.isKey === true,
      isEarlier: !own.includes(line),
      followsGap: at > 0 && upToStep[upToStep.indexOf(line) - 1] !== lines[at - 1],
    })),
  };
}

/**
 * The harness knows the order of the messages, but not how long each one took. So each line gets a slot of the same
 * width, and its arrows end within that slot.
 */
function arrowsOf(
  lines: readonly NumberedLine[],
  slots: number,
  nodesAfter: (line: NumberedLine) => readonly NodeMoment[],
): TimeWindow {
  const states = lines.map(nodesAfter);
  const hasClient = lines.some(({ from, to }) => from.has('client') || to.has('client'));
  const nodes = [...(hasClient ? ['client'] : []), ...(states[0] ?? []).map(({ id }) => id)];
  const client = { id: 'client', state: 'up', role: 'unknown', term: unknownTerm } as const;
  const roleSpans = states.flatMap((after, slot) =>
    [client, ...after].map(({ id, state, role, term }) => {
      const toNs = slot === lines.length - 1 ? slots : slot + 1;
      return { node: id, state, role, term, fromNs: slot, toNs };
    }),
  );
  const transmissions = lines.flatMap(({ from, to, kind, topic, says, number, isLost }, slot) => {
    const pairs = kind === 'event' ? [] : [...from].flatMap((a) => [...to].map((b) => ({ from: a, to: b })));
    return pairs.map((pair, at) => ({
      ...pair,
      ...(at === 0 && number !== undefined && { number }),
      id: slot,
      topic,
      says,
      sentNs: slot + 0.15,
      endNs: slot + 0.9,
      delivery: isLost === true ? ('lost' as const) : ('arrived' as const),
    }));
  });
  return { fromNs: 0, toNs: slots, nodes, roleSpans, transmissions, marks: [], isOrderOnly: true };
}

const listOf = (ids: ReadonlySet<string>): string =>
  names([...ids].toSorted().map((id) => (id === 'client' ? 'a client' : id))).en;

/** Returns what is sent, such as "RequestVote" or "PUT x = one". */
function subjectOf({ kind, says, topic, isPreVote }: Line): string {
  if (kind === 'request') return says.split(/[,{]/, 1)[0]?.slice(0, 24).trim() ?? says;
  if (kind === 'answer') return 'a response';
  if (topic === 'heartbeat') return 'a heartbeat';
  return isPreVote === true ? 'a pre-vote request' : (says.split(' ', 1)[0] ?? says);
}

function titleOf(line: Line): string {
  if (line.kind === 'event') return line.says;
  const subject = subjectOf(line).replace(/^a /, '');
  return line.kind === 'request' ? subject : `${[...line.from].join(', ')}: ${subject}`;
}

function sentenceOf([first, ...responses]: Exchange): string {
  const { kind, from, to, says, isLost } = first;
  const capitalized = (text: string): string => text.replace(/^(?!n\d)./, (letter) => letter.toUpperCase());
  const respond = (line: Line): string =>
    `${listOf(line.from)} ${line.from.size === 1 ? 'responds' : 'respond'}`;
  if (kind === 'event') return capitalized(says.replace(/\.?$/, '.'));
  if (kind === 'answer') return `${respond(first)} to ${listOf(to)}: ${says}.`;
  const sends = `${listOf(from)} ${from.size === 1 ? 'sends' : 'send'} ${subjectOf(first)} to ${listOf(to)}`;
  const request = `${capitalized(sends)}${isLost === true ? ', but it is lost' : ''}.`;
  const [only, ...more] = responses;
  return only === undefined || more.length > 0 ? request : `${request} ${respond(only)}: ${only.says}.`;
}

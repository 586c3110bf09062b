/**
 * The judge of promises: whatever a node told a client or an operator is held against what the nodes told each other.
 * It needs no lines of the nodes. A node whose commands name no values is not judged by its answers to clients.
 */
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import { HeardEntries, type VoterSets, type SentEntry } from './heard-entries.ts';
import type { HeardBreach } from './breach.ts';

export interface WriteRequest {
  readonly node: NodeId;
  readonly value: string;
  readonly askedNs: number;
  /** The client and the number of its request, if it is sent again: then it may stand in the log already. */
  readonly request?: string | undefined;
}

interface RequestTimes {
  readonly node: NodeId;
  readonly askedNs: number;
  readonly timeNs: number;
}

/** The answer to a write: done, refused for certain, or unknown. */
export interface ClientPromise extends WriteRequest, RequestTimes {
  readonly outcome: 'ok' | 'fail' | 'info';
  /** From then on, other commands may name the value, too: they compare with it. */
  readonly comparedNs?: number;
}

/** An operator who asked for another leader was answered 200. */
interface TransferPromise extends RequestTimes {
  readonly successor: NodeId;
}

/** An operator who asked for other voters was answered 200. */
interface VotersPromise extends RequestTimes {
  readonly voters: readonly NodeId[];
}

export type OperatorPromise = TransferPromise | VotersPromise;

/** The error of message times that were stamped with an estimate of the history's clock. */
const estimatedClockErrorNs = 1e6;

/** The captured log, and the error of its times against those of the responses. */
interface Capture {
  readonly heard: HeardEntries;
  readonly errorNs: number;
}

/**
 * Returns the violations, and how many responses could be compared with a captured message.
 * @param messages all that passed between the nodes, in order
 * @param promised the answers, in any order
 * @param configurationsBetween every configuration that may have been in force at some time between two. A leader may
 *   have counted by the one that it was about to leave.
 * @param errorNs 0 if messages and responses were stamped with the same clock
 */
export function comparePromises(
  messages: readonly MessageLine[],
  promised: readonly (ClientPromise | OperatorPromise)[],
  configurationsBetween: (fromNs: number, toNs: number) => VoterSets,
  errorNs = estimatedClockErrorNs,
): { readonly breaches: readonly HeardBreach[]; readonly compared: number } {
  const values = promised.flatMap((one) => ('value' in one ? [one.value] : []));
  const heard = new HeardEntries(messages, new Set(values));
  const capture = { heard, errorNs };
  const times = Map.groupBy(values, (value) => value);
  const judge = (one: ClientPromise | OperatorPromise): HeardBreach | undefined => {
    if (one.timeNs > heard.untilNs) return undefined;
    if ('successor' in one) return judgeTransfer(capture, one);
    const configurations = configurationsBetween(one.askedNs, one.timeNs + errorNs);
    // The voters before the change may decide it, or those after it.
    if ('voters' in one) return judgeChange(capture, one, [...configurations, one]);
    if (one.outcome === 'ok') return judgeWrite(capture, one, configurations);
    // If two requests write one value, the entry may be that of the other request.
    return one.outcome === 'fail' && times.get(one.value)?.length === 1
      ? judgeRefusal(capture, one)
      : undefined;
  };
  const isCompared = (one: ClientPromise | OperatorPromise): boolean => {
    if (one.timeNs > heard.untilNs) return false;
    if ('successor' in one) return heard.ledBy(one.node, one.timeNs) !== undefined;
    if ('voters' in one) return heard.changingTo(one.voters).length > 0;
    return one.outcome !== 'info' && heard.writing(one.value).length > 0;
  };
  return {
    breaches: promised.flatMap((one) => judge(one) ?? []),
    compared: promised.filter(isCompared).length,
  };
}

export function brokenPromises(...given: Parameters<typeof comparePromises>): readonly HeardBreach[] {
  return comparePromises(...given).breaches;
}

/**
 * The writes whose outcome the node knows, so that it owes their clients an answer: what stands at their place in the
 * log is committed.
 */
export function owedAnswers(
  messages: readonly MessageLine[],
  open: readonly WriteRequest[],
): readonly WriteRequest[] {
  const heard = new HeardEntries(messages, new Set(open.map(({ value }) => value)));
  return open.filter((asked) => {
    const entries = entriesOf({ heard, errorNs: estimatedClockErrorNs }, asked).filter(
      ({ term }) => asked.request !== undefined || heard.leaderOf(term) === asked.node,
    );
    return entries.length > 0 && entries.every(({ index }) => heard.isDecided(asked.node, index));
  });
}

/** Without the entries from before, which other requests have made. */
function entriesOf(
  { heard, errorNs }: Capture,
  { value, askedNs, request }: WriteRequest,
): readonly SentEntry[] {
  const entries = heard.writing(value);
  return request === undefined ? entries.filter(since(askedNs - errorNs)) : entries;
}

const since =
  (fromNs: number) =>
  ({ timeNs }: SentEntry): boolean =>
    timeNs >= fromNs;

function judgeWrite(
  capture: Capture,
  promised: ClientPromise,
  configurations: VoterSets,
): HeardBreach | undefined {
  const { node, value, timeNs, comparedNs = Infinity } = promised;
  const entries = entriesOf(capture, promised);
  const [first] = entries;
  if (first === undefined || first.timeNs >= comparedNs) return undefined;
  if (isAnyCommitted(capture, entries, timeNs, configurations)) return undefined;
  const seen = `${node} said that ${value} is written, when no majority had acknowledged ${inWords(entries)}`;
  return { rule: 'answered-when-committed', node, timeNs, seen };
}

function judgeRefusal({ heard, errorNs }: Capture, promised: ClientPromise): HeardBreach | undefined {
  const { node, value, askedNs } = promised;
  const entries = heard.writing(value);
  if (!entries.every(since(askedNs - errorNs))) return undefined;
  const committedNs = Math.min(...entries.map((entry) => heard.committedNs(entry)));
  if (committedNs === Infinity) return undefined;
  const seen = `${node} refused to write ${value}, and it was committed with ${inWords(entries)}`;
  return { rule: 'no-means-never', node, timeNs: Math.max(promised.timeNs, committedNs), seen };
}

function judgeChange(
  capture: Capture,
  { node, voters, askedNs, timeNs }: VotersPromise,
  configurations: VoterSets,
): HeardBreach | undefined {
  const { heard, errorNs } = capture;
  const entries = heard.changingTo(voters);
  // A configuration that somebody asked for before may be in force already.
  const begun = entries.filter(since(askedNs - errorNs)).some((entry) => entry.timeNs <= timeNs + errorNs);
  if (!begun || isAnyCommitted(capture, entries, timeNs, configurations)) return undefined;
  const seen = `${node} said that the voters are ${voters.join(', ')}, when no majority had acknowledged ${inWords(entries)}`;
  return { rule: 'done-when-said', node, timeNs, seen };
}

/** The successor has to call an election, and that is heard before the old leader can know of it. */
function judgeTransfer(
  { heard, errorNs }: Capture,
  { node, successor, timeNs }: TransferPromise,
): HeardBreach | undefined {
  const term = heard.ledBy(node, timeNs);
  if (term === undefined || successor === node) return undefined;
  const [next, ...others] = heard.beyond(term);
  const inTime = others.filter((later) => later.timeNs <= timeNs + errorNs);
  if ([next, ...inTime].some((later) => later?.node === successor)) return undefined;
  const seen = `${node}, the leader of term ${term}, said that ${successor} leads, which had called no election since`;
  return { rule: 'done-when-said', node, timeNs, seen };
}

function isAnyCommitted(
  { heard, errorNs }: Capture,
  entries: readonly SentEntry[],
  timeNs: number,
  configurations: VoterSets,
): boolean {
  return entries.some((entry) => heard.isCommitted(entry, timeNs + errorNs, configurations));
}

function inWords([entry]: readonly SentEntry[]): string {
  return `entry ${entry?.index} of term ${entry?.term}`;
}

/**
 * Checks the responses to clients and operators against the captured messages. A write is located in the log
 * by searching the commands for its value. So responses to clients can only be checked if the node's commands
 * contain the values as text.
 */
import type { CommitRule } from '../../../formats/history/configurations.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { contractGuarantees, type Guarantees } from '../../../formats/history/guarantees.ts';
import {
  checkAcknowledgedWriteCommitted,
  checkOperatorRequestCompleted,
  checkRejectedWriteNotCommitted,
} from '../rules/client-responses.ts';
import type { Violation } from '../violation.ts';
import { citing, type CitedMessages, type MessageViolation } from './citations.ts';
import type { Commits } from './commits.ts';
import type { SentEntry } from './entries.ts';
import type { MessageIndex } from './message-index.ts';
import type { TermTimeline, VoterSets } from './timeline.ts';

export interface WriteRequest {
  readonly node: NodeId;
  readonly value: string;
  readonly sentNs: number;
  /**
   * The client ID and sequence number, if the request can be retried. An earlier attempt of such a request
   * may already be in the log.
   */
  readonly request?: string | undefined;
}

interface TimedResponse {
  readonly node: NodeId;
  readonly sentNs: number;
  /** When the response arrived. */
  readonly timeNs: number;
}

export interface WriteResponse extends WriteRequest, TimedResponse {
  readonly outcome: 'ok' | 'fail' | 'info';
  /**
   * The time at which a compare-and-set first used this value as its expected value. From then on, a log
   * entry that contains the value may be that compare-and-set instead of this write.
   */
  readonly comparedNs?: number;
}

/** A successful response to a leadership transfer. */
interface TransferResponse extends TimedResponse {
  readonly successor: NodeId;
}

/** A successful response to a membership change. */
interface ChangeResponse extends TimedResponse {
  readonly voters: readonly NodeId[];
}

export type OperatorResponse = TransferResponse | ChangeResponse;

/**
 * The maximum difference between message timestamps and history timestamps, if the offset between their
 * clocks had to be estimated.
 */
export const estimatedClockErrorNs = 1e6;

interface ResponseOptions {
  /** The maximum difference between the clocks of messages and responses; 0 if they share a clock. */
  readonly errorNs?: number | undefined;
  /** If a node may respond to an operator before the request is complete, only its writes are checked. */
  readonly guarantees?: Guarantees;
}

interface Capture {
  readonly commits: Commits;
  readonly timeline: TermTimeline;
  /** The maximum difference between the clocks of the messages and of the responses. */
  readonly errorNs: number;
  readonly commitRule: CommitRule;
}

/**
 * Returns the violations, the response of each with the messages that contradict it, and the number of responses that could be compared with a captured
 * message.
 * @param responses the responses to clients and operators, in any order
 * @param voterSetsBetween returns every configuration that may have been active at some point between two
 * times. All of them count, because a leader may have counted replicas in the configuration that it was about
 * to leave.
 */
export function checkResponses<Response extends WriteResponse | OperatorResponse>(
  { commits, entries, timeline, gapNs }: MessageIndex,
  responses: readonly Response[],
  voterSetsBetween: (fromNs: number, toNs: number) => VoterSets,
  { errorNs = estimatedClockErrorNs, guarantees = contractGuarantees }: ResponseOptions = {},
): {
  readonly violations: readonly Violation[];
  readonly violating: readonly {
    readonly violation: Violation;
    readonly response: Response;
    readonly obligedBy: CitedMessages;
  }[];
  readonly compared: number;
} {
  const capture = { commits, timeline, errorNs, commitRule: guarantees };
  const writesByValue = Map.groupBy(
    responses.flatMap((response: WriteResponse | OperatorResponse) => ('value' in response ? response : [])),
    ({ value }) => value,
  );
  const entriesOf = (response: WriteResponse | ChangeResponse): readonly SentEntry[] =>
    'voters' in response ? entries.withVoters(response.voters) : entries.withValue(response.value);
  const check = (response: WriteResponse | OperatorResponse): MessageViolation | undefined => {
    if ('successor' in response) return checkTransfer(capture, response);
    const voterSets = voterSetsBetween(response.sentNs, response.timeNs + errorNs);
    // For a membership change, accept a majority of either the old or the new voters as a commit.
    if ('voters' in response)
      return checkChange(capture, response, entriesOf(response), [...voterSets, response]);
    if (response.outcome === 'ok') return checkWrite(capture, response, entriesOf(response), voterSets);
    // If two requests write the same value, the entry may belong to the other request.
    const isUnique = writesByValue.get(response.value)?.length === 1;
    return response.outcome === 'fail' && isUnique
      ? checkRejection(capture, response, entriesOf(response))
      : undefined;
  };
  const isCompared = (response: WriteResponse | OperatorResponse): boolean => {
    if ('successor' in response) return timeline.lastTermLedBy(response.node, response.timeNs) !== undefined;
    return ('voters' in response || response.outcome !== 'info') && entriesOf(response).length > 0;
  };
  const checkable = responses.filter(
    (response) => response.timeNs <= gapNs && (guarantees.completesAdminRequests || 'value' in response),
  );
  const found = checkable.flatMap((response) => {
    const result = check(response);
    if (result === undefined) return [];
    const { obligedBy, ...violation } = result;
    return [{ response, obligedBy, violation: { atNs: response.timeNs, ...violation } }];
  });
  return {
    violations: found.map(({ violation }) => violation),
    violating: found,
    compared: checkable.filter(isCompared).length,
  };
}

/**
 * Returns the writes in `pending` whose outcome the node already knows. The node knows a write's outcome once
 * it has learned that the write's log index is committed.
 */
export function writesWithKnownOutcome(
  { entries, timeline }: MessageIndex,
  pending: readonly WriteRequest[],
): readonly WriteRequest[] {
  return pending.filter((write) => {
    const own = createdBy(write, entries.withValue(write.value), estimatedClockErrorNs).filter(
      ({ term }) => write.request !== undefined || timeline.leaderOf(term) === write.node,
    );
    return own.length > 0 && own.every(({ index }) => timeline.hasLearnedCommit(write.node, index));
  });
}

/**
 * Returns the log entries that may have resulted from this client request. Entries that a leader sent before
 * the request are excluded, unless the request may be a retry.
 */
function createdBy(
  { sentNs, request }: WriteRequest,
  entries: readonly SentEntry[],
  errorNs: number,
): readonly SentEntry[] {
  return request === undefined ? entries.filter(({ timeNs }) => timeNs >= sentNs - errorNs) : entries;
}

/** Returns the request with an entry, unless the node sent that only after its response. */
function sentBy(entry: SentEntry, respondedNs: number): CitedMessages {
  return entry.timeNs <= respondedNs ? [entry.request] : [];
}

function checkWrite(
  { timeline, errorNs, commitRule }: Capture,
  response: WriteResponse,
  withValue: readonly SentEntry[],
  voterSets: VoterSets,
): MessageViolation | undefined {
  const { node, value, timeNs, comparedNs = Infinity } = response;
  const entries = createdBy(response, withValue, errorNs);
  const [entry] = entries;
  if (entry === undefined || entry.timeNs >= comparedNs) return undefined;
  const mayBeCommitted = entries.some((sent) =>
    timeline.mayBeCommitted(sent, timeNs + errorNs, voterSets, commitRule),
  );
  return citing(checkAcknowledgedWriteCommitted(node, { value, entry, mayBeCommitted }), () =>
    sentBy(entry, timeNs),
  );
}

function checkRejection(
  { commits, timeline, errorNs }: Capture,
  { node, value, sentNs, timeNs }: WriteResponse,
  entries: readonly SentEntry[],
): MessageViolation | undefined {
  if (entries.some((entry) => entry.timeNs < sentNs - errorNs)) return undefined;
  const committed = entries.filter((entry) => timeline.committedNs(entry) < Infinity);
  const violation = checkRejectedWriteNotCommitted(node, { value }, committed[0]);
  const committedNs = Math.min(...committed.map((entry) => timeline.committedNs(entry)));
  return citing(violation && { ...violation, atNs: Math.max(timeNs, committedNs) }, () =>
    committed.flatMap(({ index }) => commits.entryAt(index)?.shownBy ?? []),
  );
}

function checkChange(
  { timeline, errorNs, commitRule }: Capture,
  { node, voters, sentNs, timeNs }: ChangeResponse,
  entries: readonly SentEntry[],
  voterSets: VoterSets,
): MessageViolation | undefined {
  // If no entry was sent during the request, an earlier request may already have set the same voters.
  const entry = entries.find((sent) => sent.timeNs >= sentNs - errorNs && sent.timeNs <= timeNs + errorNs);
  if (entry === undefined) return undefined;
  const mayBeCommitted = entries.some((sent) =>
    timeline.mayBeCommitted(sent, timeNs + errorNs, voterSets, commitRule),
  );
  const change = { kind: 'membership-change', voters, entry, mayBeCommitted } as const;
  return citing(checkOperatorRequestCompleted(node, change), () => sentBy(entry, timeNs));
}

/**
 * Checks that the target of a successful leadership transfer started an election. The target's vote request
 * must already be among the captured messages, because the lab captures it before the old leader can receive
 * it.
 */
function checkTransfer(
  { timeline, errorNs }: Capture,
  { node, successor: target, sentNs, timeNs }: TransferResponse,
): MessageViolation | undefined {
  const term = timeline.lastTermLedBy(node, timeNs);
  if (term === undefined || target === node) return undefined;
  const hasCampaignedAfter = (ledTerm: number): boolean =>
    timeline
      .candidatesAfter(ledTerm)
      .some(
        (candidate, rank) =>
          candidate.node === target && (rank === 0 || candidate.timeNs <= timeNs + errorNs),
      );
  // The node may have been elected again before its response arrived.
  const hasStartedElection = [term, timeline.lastTermLedBy(node, sentNs) ?? term].some(hasCampaignedAfter);
  // The evidence is a vote request that was never sent.
  return citing(
    checkOperatorRequestCompleted(node, { kind: 'transfer', term, target, hasStartedElection }),
    () => [],
  );
}

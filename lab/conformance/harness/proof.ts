/**
 * Selects the lines of a transcript that prove a failure: the witness, the request that it responds to, and the inputs
 * that obliged the node to act otherwise. Which inputs those are follows from the witness and from the rule.
 */
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { isVoteRequest } from './calls.ts';
import {
  events,
  probes,
  conflict,
  snapshots,
  logInputs,
  otherEntry,
  logEnd,
  ownAcknowledgement,
  commands,
  configurations,
  laterCommit,
  lastUnserved,
  commit,
  deliveryAfter,
  lastFromLeader,
  lastResponse,
  lastLostData,
  lostConfirmation,
  behindResponse,
  sentSnapshot,
} from './proof-finders.ts';
import {
  type ProofLine,
  type Lines,
  type FoundLines,
  type LineFinder,
  isInput,
  isOutput,
  isRequest,
  isCall,
  isPoll,
  registerRequestOf,
  after,
  responseTo,
  lastDistinct,
  withExchanges,
} from './proof-lines.ts';
import { laterTerm, lastTerm, firstVote, lastVote, election } from './proof-vote-finders.ts';

/** What obliges a node that sends or responds to an RPC. For any other rule, or an unproven one, its log does too. */
const obligations: Readonly<Partial<Record<RaftRuleName, readonly LineFinder[]>>> = {
  'one-vote-a-term': [firstVote],
  'votes-remembered': [firstVote],
  'vote-repeated': [firstVote],
  'terms-grow': [lastTerm],
  'term-remembered': [lastTerm],
  'earlier-terms-ignored': [],
  'steps-down': [],
  'reads-need-round': [
    (past) => [past.findLast((line) => isRequest(line) && registerRequestOf(line)?.f === 'write')],
    lostConfirmation,
  ],
  'elected-by-quorum': [election],
  'one-leader-a-term': [election],
  'committed-on-quorum': [commit],
  'commits-own-term': [commit],
  'leader-defended': [lastFromLeader],
  'election-timer-reset': [lastFromLeader],
  'transfer-starts-election': [
    (past) => [past.findLast((line) => isCall(line, ({ type }) => type === 'TimeoutNow'))],
  ],
  'leader-has-quorum': [lastResponse],
  'changes-need-own-term': [lastLostData],
  'one-change-at-a-time': [],
  'promotes-caught-up': [lastLostData],
  'quorums-intersect': [],
  'removed-leader-leaves': [],
  'transfer-to-voter': [],
  'transfer-to-whole-log': [lastLostData],
};

/** What a test case does on purpose belongs to every proof. */
const setup = (lines: Lines): FoundLines =>
  [events, probes, snapshots, commands, configurations].flatMap((find) => find(lines));

function ofWitness(lines: Lines, witness: ProofLine, { rule, isProven }: FailedRule): FoundLines {
  const past = lines.slice(0, lines.indexOf(witness));
  const ofLog =
    witness.call?.type === 'RequestVote' ? [logEnd, ownAcknowledgement, lastVote] : [logInputs, otherEntry];
  const ofRule = rule && obligations[rule];
  const finders =
    witness.call === undefined
      ? [behindResponse]
      : [laterTerm, ...(ofRule ?? []), ...(isProven && ofRule !== undefined ? [] : ofLog)];
  const consequences = rule === 'no-means-never' && isProven ? laterCommit(lines, witness) : [];
  return [witness, ...[setup, ...finders].flatMap((find) => find(past, witness)), ...consequences];
}

/** A node that exits may have received further messages since the fatal one, for about this long. */
const exitLagMs = 50;
const fatalInputsMax = 3;

function ofExit(lines: Lines): FoundLines {
  const inputs = lines.filter(isInput);
  const recent = inputs.filter(({ entry }) => entry.atMs >= (inputs.at(-1)?.entry.atMs ?? 0) - exitLagMs);
  return [...lastDistinct(recent, fatalInputsMax), ...conflict(lines), ...setup(lines)];
}

function isRefusal({ response, entry }: ProofLine): boolean {
  if (response === undefined) return !entry.says.startsWith('2');
  return (response.success ?? response.voteGranted) === false || response.nextOffset === 0;
}

/** Returns the requests that the node has to act on. A TimeoutNow that it has obeyed has only sped up the test case. */
function demandsIn(lines: Lines): Lines {
  const campaign = lines.findLastIndex((line) => isOutput(line) && isCall(line, isVoteRequest));
  return lines.filter(
    (line, at) =>
      isInput(line) &&
      isRequest(line) &&
      !line.isRoutine &&
      !isPoll(line) &&
      (line.call?.type !== 'TimeoutNow' || at > campaign),
  );
}

/** Returns the last request to the node, if the node has ignored or refused it. Heartbeats do not count. */
function unservedRequest(lines: Lines): ProofLine | undefined {
  const requests = demandsIn(lines).filter(({ entry }) => entry.topic !== 'heartbeat');
  const last = requests.at(-1);
  const isRefused = (request: ProofLine | undefined): boolean => {
    const reply = responseTo(lines, request);
    return reply !== undefined && isRefusal(reply);
  };
  if (responseTo(lines, last) !== undefined) return isRefused(last) ? last : undefined;
  // The response to the last of several attempts may be among the omitted repetitions.
  const previous = requests.at(-2);
  return previous?.entry.says === last?.entry.says && isRefused(previous) ? previous : last;
}

/** One instance cannot show that something keeps happening. */
function previousInstance(lines: Lines, line: ProofLine): ProofLine | undefined {
  const { from, to, says } = line.entry;
  return lines
    .slice(0, lines.indexOf(line))
    .findLast(({ entry }) => entry.from === from && entry.to === to && entry.says === says);
}

/** What the node fails to do has no line. The proof is the last thing that was asked of it, and what it did instead. */
function ofInaction(lines: Lines): FoundLines {
  const unserved = unservedRequest(lines);
  const asked = unserved ?? demandsIn(lines).at(-1);
  const since = after(lines, asked);
  const refusal = since.findLast((line) => isInput(line) && line.response !== undefined && isRefusal(line));
  const sent = since.findLast(
    (line) =>
      isOutput(line) && isRequest(line) && (refusal === undefined || line.entry.to === refusal.entry.from),
  );
  const isWrite = unserved?.operation !== undefined && registerRequestOf(unserved)?.f !== 'read';
  return [
    asked,
    responseTo(lines, asked),
    ...(refusal === undefined
      ? [responseTo(lines, sent) ?? since.findLast((line) => isInput(line) && !isRequest(line))]
      : [refusal]),
    sent,
    ...[unserved, refusal].map((line) => line && previousInstance(lines, line)),
    ...(isWrite ? deliveryAfter(lines, unserved) : lastLostData(lines)),
    ...(unserved?.call === undefined ? conflict(lines) : logEnd(lines.slice(0, lines.indexOf(unserved)))),
    ...sentSnapshot(lines),
    ...lastUnserved(lines, asked),
    ...setup(lines),
  ];
}

export interface FailedRule {
  /** The proven rule, or else the one under which the failure is filed. */
  readonly rule: RaftRuleName | undefined;
  readonly isProven: boolean;
}

/** @param named the lines that the assertion has named as its evidence. Without a witness, the last one stands in for it. */
export function proofOf(
  lines: Lines,
  witness: ProofLine | 'exit' | undefined,
  failed: FailedRule,
  named: Lines,
): ReadonlySet<ProofLine> {
  const last = witness ?? named.at(-1);
  const found =
    last === undefined ? ofInaction(lines) : last === 'exit' ? ofExit(lines) : ofWitness(lines, last, failed);
  return withExchanges(lines, [...named, ...found]);
}

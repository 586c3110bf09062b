/** Finds the source line at which the failure of a conformance test case shows. */
import type { RaftRuleName } from '../../../check/rules/rules.ts';
import { realNode } from '../../../conformance/harness/settings.ts';
import { isDeviation, type CaseResult, type Deviation } from '../../../conformance/fixture/case-result.ts';
import type { SourceLocation } from '../../../formats/source-location.ts';
import type { SourceMap } from '../../../formats/recording/source-map.ts';
import type { NodeStep, SourceTrace } from '../../../formats/recording/program-run.ts';
import { codeAt, sourcesOf, type Sources } from '../../../explain/marks/source-lines.ts';
import { withLeads } from '../../../explain/marks/stack-leads.ts';
import { actionAt, locationOf, type SourceAction } from '../../../explain/marks/action.ts';
import {
  furthestLine,
  ignoredRejection,
  lastClientRequest,
  replyTo,
} from '../../../explain/marks/furthest-line.ts';
import { crashActions, deadlockActions } from '../../../explain/marks/locate-failure.ts';
import {
  actionOf,
  becameLeader,
  changeBehind,
  changesOf,
  firstOf,
  logChanges,
  nouns,
  shortenedLog,
  steppedDown,
  type ActionFinder,
} from '../../../explain/marks/state-changes.ts';
import { handled, handlerLines, isAccepted } from '../../../explain/marks/handled-request.ts';
import { resetsTimer } from '../../../explain/marks/timer-resets.ts';

/** Returns undefined if no statement shows the failure, as for a node that does nothing. */
export function locateCaseFailure(
  program: Pick<SourceMap, 'sources'>,
  result: CaseResult,
  trace: SourceTrace,
): SourceLocation | undefined {
  const sources = sourcesOf(program.sources);
  const [action] = isDeviation(result) ? violation(result, trace, sources) : stall(trace, sources);
  return action && withLeads(locationOf(action, realNode, sources), action, trace.steps, sources);
}

function violation(
  { rule, isCrash, isTimeout }: CaseResult & Deviation,
  trace: SourceTrace,
  sources: Sources,
): SourceAction[] {
  const { steps, crashes, deadlocks, reached = [] } = trace;
  if (isCrash === true) return crashes.flatMap((crash) => crashActions(crash, trace, sources));
  return firstOf(
    isTimeout === true ? deadlocks.flatMap(deadlockActions) : changeBehind(rule, steps, sources),
    (finders[rule] ?? (isTimeout === true ? lastMessage : lastLogUpdate))(steps, sources),
    lastEffect(steps),
    reached.length > 0 ? lastMessage(steps, sources) : [],
  );
}

/** For a test case that got stuck, shows what became of the last request that the node received. */
function stall(trace: SourceTrace, sources: Sources): SourceAction[] {
  const { steps, crashes } = trace;
  const last = steps.findLast(({ request, asked }) => (request ?? asked) !== undefined);
  const isServed = last?.asked?.kind !== 'change' && last && replyTo(last, steps)?.status === 200;
  return firstOf(
    crashes.flatMap((crash) => crashActions(crash, trace, sources)),
    last?.asked === undefined || isServed === true ? [] : lastClientRequest(trace, sources),
    last !== undefined && isAccepted(last) === true ? [] : handled(last, sources),
    furthestLine(trace),
  );
}

const isRejected = (step: NodeStep): boolean => isAccepted(step) === false;

/** A guest may report no changes and no lines, but only the stacks of its effects. */
function lastEffect(steps: readonly NodeStep[]): SourceAction[] {
  const step = steps.findLast(({ writes }) => writes !== undefined && writes.length > 0);
  return step === undefined ? [] : actionAt(step.writes?.[0], step.atNs, 'last wrote to its journal');
}

/** Shows a request at the most important assignment that it caused. */
function effectOf(step: NodeStep | undefined, sources: Sources): SourceAction[] {
  if (step === undefined) return [];
  const effects = Object.entries(nouns).map(([variable, noun]) =>
    actionOf(changesOf(variable, [step]).at(-1), `changed its ${noun}`),
  );
  return firstOf(...effects, handled(step, sources));
}

const lastVote: ActionFinder = (steps, sources) => {
  const step = steps.findLast(({ request }) => request?.type === 'RequestVote');
  if (step?.response?.voteGranted !== true) return handled(step, sources);
  const change = changesOf('vote', [step]).at(-1);
  return firstOf(actionOf(change, `granted its vote in term ${step.response.term}`), handled(step, sources));
};

const lastSend: ActionFinder = (steps, sources) => {
  const step = steps.findLast(({ sent }) => sent.length > 0);
  const { call, stack } = step?.sent.at(-1) ?? {};
  if (step === undefined || call === undefined) return [];
  const did = `sent its last request, ${call.type} in term ${call.term}`;
  // In TinyKV, the lab sends the messages, so their stacks have none of the student's functions.
  const built = handlerLines(step, call.type, sources).slice(-1);
  const silent = call.type === 'RequestVote' ? becameLeader(steps, sources) : [];
  return firstOf(
    silent.map((action) => ({ ...action, did: `${action.did}, and then sent nothing` })),
    actionAt(stack, step.atNs, did),
    built.map((at) => ({ atNs: step.atNs, at, did })),
  );
};

/** A node without progress keeps rejecting or sending the same request. */
const lastMessage: ActionFinder = (steps, sources) => {
  const step = steps.findLast(({ request, sent }) => request !== undefined || sent.length > 0);
  if (step?.request === undefined) return lastSend(steps, sources);
  const rejected = steps.findLast(isRejected);
  return handled(rejected ?? step, sources);
};

/** Finds a reset of the election timer in the handler that rejected the last request. */
const timerReset: ActionFinder = (steps, sources) => {
  const step = steps.at(-1);
  if (step?.request === undefined || !isRejected(step)) return [];
  const { request, atNs } = step;
  const ran = handlerLines(step, request.type, sources);
  const reset = ran.find((line) => resetsTimer(codeAt(sources, line)));
  if (reset === undefined) return [];
  return [
    { atNs, at: reset, did: `reset a timer, although it rejected ${request.type} from ${request.from}` },
  ];
};

const staleRequest: ActionFinder = (steps, sources) => {
  let term = 0;
  const stale = steps.filter(({ request, sent }) => {
    term = Math.max(term, request?.term ?? 0, sent[0]?.call.term ?? 0);
    return request !== undefined && request.term < term;
  });
  const harmful = stale.findLast(({ changes }) => changes.length > 0);
  return firstOf(effectOf(harmful, sources), timerReset(stale, sources), handled(stale.at(-1), sources));
};

const carriesData = ({ request }: NodeStep): boolean =>
  request?.type === 'InstallSnapshot' || (request?.type === 'AppendEntries' && request.entries.length > 0);

/**
 * Finds what the node last did to its log as a follower. What it does after its next election only reveals that
 * log to the test case.
 */
function logUpdateAt(steps: readonly NodeStep[], from: number, sources: Sources): SourceAction[] {
  const next = steps.findIndex(
    (step, at) =>
      at > from && (carriesData(step) || step.sent.some(({ call }) => call.type === 'RequestVote')),
  );
  const change = logChanges(
    steps.slice(Math.max(0, from), next < 0 || from < 0 ? undefined : next),
    sources,
  ).at(-1);
  // Without any recorded change, the log may have a name that the lab does not recognize.
  const remark = changesOf('log', steps).length > 0 ? ', and left its log as it was' : '';
  return firstOf(actionOf(change, 'updated its log'), handled(steps[from], sources, remark));
}

const lastAppend: ActionFinder = (steps, sources) => {
  const accepted = steps.findLastIndex((step) => carriesData(step) && step.response?.success !== false);
  return logUpdateAt(steps, accepted, sources);
};

/** A test case that sends a snapshot is about that snapshot, and its later appends are probes. */
const lastLogUpdate: ActionFinder = (steps, sources) => {
  const snapshot = steps.findLastIndex(({ request }) => request?.type === 'InstallSnapshot');
  if (snapshot < 0) return lastAppend(steps, sources);
  // A node that ignores the last snapshot has the log that an earlier one left.
  const installed = steps.findLastIndex(
    ({ request, changes }) => request?.type === 'InstallSnapshot' && changes.length > 0,
  );
  return logUpdateAt(
    steps,
    logChanges(steps.slice(snapshot), sources).length > 0 || installed < 0 ? snapshot : installed,
    sources,
  );
};

/** A vote request with the wrong last entry may describe a wrong log correctly. */
const wrongLogEnd: ActionFinder = (steps, sources) => {
  const { request } = steps.findLast(carriesData) ?? {};
  const term = request?.type === 'AppendEntries' ? request.entries.at(-1)?.term : undefined;
  const lastEntry = changesOf('log', steps).at(-1)?.to.split(' ').slice(1) ?? [];
  return (term === undefined || lastEntry.includes(String(term)) ? lastSend : lastAppend)(steps, sources);
};

/** An entry of a later term than its request is the sender's fault. Any other wrong entry came from the log. */
const wrongEntryTerm: ActionFinder = (steps, sources) => {
  const isOutdated = ({ call }: NodeStep['sent'][number]): boolean =>
    call.type === 'AppendEntries' &&
    (call.prevLogTerm > call.term || call.entries.some(({ term }) => term > call.term));
  const outdated = steps.map((step) => ({ ...step, sent: step.sent.filter(isOutdated) }));
  return outdated.some(({ sent }) => sent.length > 0)
    ? lastSend(outdated, sources)
    : lastLogUpdate(steps, sources);
};

const lastResponse: ActionFinder = (steps, sources) => {
  const step = steps.findLast(({ request, response }) => request !== undefined && response?.success === true);
  return handled(step, sources);
};

/** The node acknowledged something that its disk cannot have stored. */
const unsavedChange: ActionFinder = (steps) => {
  const changes = steps.flatMap((step) => ['vote', 'log'].flatMap((variable) => changesOf(variable, [step])));
  const change = changes.at(-1);
  return actionOf(change, `changed its ${change?.variable} without waiting for the disk`);
};

/** Where a rule's violation shows if no earlier assignment explains it. The default is the last update of the log. */
const finders: Readonly<Partial<Record<RaftRuleName, ActionFinder>>> = {
  'one-vote-a-term': lastVote,
  'votes-remembered': lastVote,
  'votes-for-newer-logs': (steps, sources) => firstOf(shortenedLog(steps, sources), lastVote(steps, sources)),
  'earlier-terms-ignored': staleRequest,
  'durable-before-said': unsavedChange,
  'agrees-before-appending': lastAppend,
  'acknowledges-the-leaders': lastResponse,
  'tells-its-log': wrongLogEnd,
  'terms-grow': lastMessage,
  'term-remembered': lastMessage,
  'candidates-follow': lastResponse,
  'leader-defended': lastResponse,
  'elected-by-quorum': lastSend,
  'one-leader-a-term': lastSend,
  'steps-down': lastSend,
  'time-outs-drawn': lastSend,
  'voters-campaign': (steps, sources) => firstOf(timerReset(steps, sources), lastMessage(steps, sources)),
  'goes-back-to-agreement': (steps, sources) =>
    firstOf(ignoredRejection(steps, sources), lastSend(steps, sources)),
  'entries-keep-term': wrongEntryTerm,
  'followers-catch-up': lastSend,
  'retries-calls': lastSend,
  'snapshot-sent': lastSend,
  'leader-has-quorum': (steps, sources) => firstOf(steppedDown(steps, sources), lastSend(steps, sources)),
  'removed-leader-leaves': lastSend,
  'clients-answered': (steps, sources) => firstOf(steppedDown(steps, sources), lastLogUpdate(steps, sources)),
  'commit-as-acknowledged': lastSend,
  'tells-commits': lastSend,
  'committed-on-quorum': lastSend,
  'commits-own-term': lastSend,
};

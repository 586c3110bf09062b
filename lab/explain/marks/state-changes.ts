/** Finds the assignment that led to a violation. The message that proves a violation often comes much later. */
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { NodeStep, StateChange } from '../../formats/recording/program-run.ts';
import { actionAt, type SourceAction } from './action.ts';
import { codeAt, functionAt, type Sources } from './source-lines.ts';

type Change = StateChange & { readonly step: NodeStep };
export type ActionFinder = (steps: readonly NodeStep[], sources: Sources) => SourceAction[];

/** Returns the assignments to a variable, in order. */
export function changesOf(variable: string, steps: readonly NodeStep[]): Change[] {
  return steps.flatMap((step) =>
    step.changes
      .filter((change) => change.variable === variable && change.from !== undefined)
      .map((change) => ({ ...change, step })),
  );
}

export const nouns: Readonly<Record<string, string>> = {
  log: 'log',
  snapshot: 'snapshot',
  vote: 'vote',
  commit: 'commit index',
  term: 'term',
  role: 'role',
};

export function actionOf(change: Change | undefined, did: string, decision?: RegExp): SourceAction[] {
  if (change === undefined) return [];
  const { request, atNs } = change.step;
  const cause = request === undefined ? '' : `handled ${request.type} from ${request.from}, and `;
  return actionAt(change.stack, atNs, cause + did, decision);
}

export function firstOf(...candidates: readonly SourceAction[][]): SourceAction[] {
  return candidates.find(({ length }) => length > 0) ?? [];
}

const isStart = ({ changes }: NodeStep): boolean => changes.some(({ from }) => from === undefined);
const hasMessage = ({ sent, response, replies = [] }: NodeStep): boolean =>
  response !== undefined || sent.length + replies.length > 0;
const changesTerm = (step: NodeStep): boolean => changesOf('term', [step]).length > 0;

/** Finds the last assignment before a restart, if the node came back with another value. */
function lostInRestart(variable: string, steps: readonly NodeStep[]): SourceAction[] {
  const losses = steps.flatMap((step, at) => {
    const restored = step.changes.find((change) => change.variable === variable && change.from === undefined);
    if (restored === undefined) return [];
    const earlier = steps.slice(0, at);
    const life = earlier.slice(earlier.findLastIndex(isStart));
    // Nobody has relied on the changes after the node's last message, so a crash may undo them.
    const seen = life.findLastIndex(hasMessage) + 1;
    const last = changesOf(variable, life.slice(0, seen)).at(-1);
    if ([last, ...changesOf(variable, life.slice(seen))].some((change) => change?.to === restored.to))
      return [];
    return actionOf(last, `made a change to its ${nouns[variable]} that the next restart lost`).map(
      (action) => ({
        ...action,
        lostAtNs: step.atNs,
      }),
    );
  });
  return losses.slice(-1);
}

/** Finds an assignment that cleared the vote between the last two votes of a term. */
const clearedVote: ActionFinder = (steps) => {
  const inTerm = steps.slice(Math.max(0, steps.findLastIndex(changesTerm)));
  const [initial] = steps.flatMap(({ changes }) => changes.filter(({ variable }) => variable === 'vote'));
  const cleared = changesOf('vote', inTerm).findLast(
    ({ to, step }) => to === initial?.to && !changesTerm(step),
  );
  return actionOf(cleared, 'cleared its vote without moving to a new term');
};

const loweredTerm: ActionFinder = (steps) => {
  const change = changesOf('term', steps).findLast(({ from, to }) => Number(to) < Number(from));
  return actionOf(change, `lowered its term from ${change?.from} to ${change?.to}`);
};

export const countsVotes = /\/ ?2|2 ?\*|\* ?2|>> ?1|major|quorum|grant/i;

/** Only the source says which value of the role means "leader". */
export const becameLeader: ActionFinder = (steps, sources) => {
  const change = changesOf('role', steps.slice(Math.max(0, steps.findLastIndex(changesTerm)))).at(-1);
  const named = change?.stack?.frames
    .map((frame) => codeAt(sources, frame))
    .find((code) => /lead|follow|candidate/i.test(code));
  return named === undefined || /follow|candidate|false/i.test(named) || !/lead/i.test(named)
    ? []
    : actionOf(change, 'became leader', countsVotes);
};

/** A starter reports its role by name. */
export const steppedDown: ActionFinder = (steps) =>
  actionOf(
    changesOf('role', steps).findLast(({ from = '' }) => /^leader$/i.test(from)),
    'stepped down',
  );

export const leaderCommit = /leader_?commit/i;

const advancedCommit: ActionFinder = (steps) => {
  const change = changesOf('commit', steps).at(-1);
  const decision = change?.step.request === undefined ? /match/i : leaderCommit;
  return actionOf(change, `moved its commit index from ${change?.from} to ${change?.to}`, decision);
};

const committedUnknownEntries: ActionFinder = (steps) => {
  const change = changesOf('commit', steps).find(
    ({ to, step: { request } }) =>
      request?.type === 'AppendEntries' && Number(to) > request.prevLogIndex + request.entries.length,
  );
  return actionOf(
    change,
    `moved its commit index to ${change?.to}, beyond the entries of that request`,
    leaderCommit,
  );
};

const lengthOf = (log = ''): number => Number.parseInt(log);

/** Returns the changes of the log, without the node's own compactions. */
export function logChanges(steps: readonly NodeStep[], sources: Sources): Change[] {
  return changesOf('log', steps).filter(
    ({ stack }) =>
      stack?.frames.some((frame) => /^(?:Snapshot|Advance)$/.test(functionAt(sources, frame)?.name ?? '')) !==
      true,
  );
}

/** Finds the first cut in the last step that left the log shorter. */
export const shortenedLog: ActionFinder = (steps, sources) => {
  const changes = [...Map.groupBy(logChanges(steps, sources), ({ step }) => step).values()].findLast(
    (inStep) => lengthOf(inStep.at(-1)?.to) < lengthOf(inStep[0]?.from),
  );
  return actionOf(
    changes?.find(({ from, to }) => lengthOf(to) < lengthOf(from)),
    'removed entries from its log',
  );
};

/** Only a guest replies to clients itself. */
const lastReply =
  (request: 'read' | 'write' | 'change', status?: number): ActionFinder =>
  (steps) => {
    const replies = steps.flatMap(({ atNs, replies: all = [] }) => all.map((reply) => ({ ...reply, atNs })));
    const reply = replies.findLast((each) => each.to === request && each.status === (status ?? each.status));
    if (reply === undefined) return [];
    const did = `responded to a ${request} with the status ${reply.status}`;
    return actionAt(reply.stack, reply.atNs, did);
  };

const lost =
  (variable: string): ActionFinder =>
  (steps) =>
    lostInRestart(variable, steps);

/** For each rule, the assignments that can lead to its violation, the likeliest first. */
const finders: Readonly<Partial<Record<RaftRuleName, readonly ActionFinder[]>>> = {
  'term-remembered': [loweredTerm, lost('term')],
  'terms-grow': [loweredTerm],
  'votes-remembered': [clearedVote, lost('vote'), lost('term')],
  'one-vote-a-term': [clearedVote],
  'log-remembered': [lost('log')],
  'snapshot-remembered': [lost('snapshot'), lost('log')],
  'elected-by-quorum': [becameLeader],
  'one-leader-a-term': [becameLeader],
  'committed-on-quorum': [advancedCommit],
  'commits-own-term': [advancedCommit],
  'answered-when-committed': [advancedCommit, lastReply('write', 200)],
  'reads-need-round': [lastReply('read', 200), advancedCommit],
  'reads-need-own-term': [lastReply('read', 200), advancedCommit],
  'reads-wait-for-applying': [lastReply('read', 200)],
  'no-means-never': [lastReply('write', 503)],
  'retries-once': [lastReply('write', 200)],
  'follower-commit': [committedUnknownEntries, advancedCommit],
  'truncates-conflicts-only': [shortenedLog],
  'leader-appends-only': [shortenedLog],
};

/** @param steps those of the node that violated the rule, up to the violation */
export function changeBehind(
  rule: RaftRuleName,
  steps: readonly NodeStep[],
  sources: Sources,
): SourceAction[] {
  return firstOf(...(finders[rule] ?? []).map((find) => find(steps, sources)));
}

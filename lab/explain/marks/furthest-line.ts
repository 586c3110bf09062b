/**
 * Finds how far a guest got. If a node does too little, no statement is wrong, but the last line that ran for the first
 * time is usually the condition that never held, or the place of the missing call.
 */
import type { NodeStep, SourceLine, SourceTrace } from '../../formats/recording/program-run.ts';
import { declarationOf, handlerName, lastLineIn, type Sources } from './source-lines.ts';
import { actionAt, type SourceAction } from './action.ts';
import { actionOf, changesOf, firstOf, type ActionFinder } from './state-changes.ts';

/** @param trace that of one node */
export function furthestLine({ reached = [] }: SourceTrace): SourceAction[] {
  return reached.slice(-1).map(({ atNs, at }) => ({ atNs, at, did: 'got as far as this line' }));
}

/** Finds where the handler ended, if the node sent nothing when its entries were last rejected. */
export const ignoredRejection: ActionFinder = (steps, sources) => {
  const step = steps.findLast(({ received }) => received?.success === false);
  const at = step && lastLineIn(sources, /response|reply/i, step.blocks);
  if (step === undefined || at === undefined || step.sent.length > 0) return [];
  return [{ atNs: step.atNs, at, did: 'got as far as this line with a rejection, and did not retry' }];
};

/** Returns the reply to the client's request that began a step. */
export function replyTo(
  step: NodeStep,
  steps: readonly NodeStep[],
): NonNullable<NodeStep['replies']>[number] | undefined {
  return steps
    .slice(steps.indexOf(step))
    .flatMap(({ replies = [] }) => replies)
    .find(({ client }) => client === step.asked?.client);
}

/**
 * Shows the reply to the last request of a client, or else how far that request got.
 * @param trace that of one node
 */
export function lastClientRequest({ steps, reached = [] }: SourceTrace, sources: Sources): SourceAction[] {
  const requests = steps.filter(({ asked }) => asked !== undefined);
  const last = requests.at(-1);
  if (last?.asked === undefined) return [];
  const { kind } = last.asked;
  const replied = (step: NodeStep): SourceAction[] => {
    const reply = replyTo(step, steps);
    return actionAt(reply?.stack, step.atNs, `responded to a ${kind} with the status ${reply?.status}`);
  };
  // A retry runs no new line, so the first of the waiting requests counts.
  const first = requests[requests.findLastIndex((step) => replied(step).length > 0) + 1];
  if (first === undefined) return replied(last);
  const at =
    reached.findLast(({ atNs }) => atNs >= first.atNs)?.at ?? declarationOf(sources, handlerName(kind));
  const did = `got as far as this line, and did not respond to a ${kind}`;
  return firstOf(
    kind === 'write' ? stalledWrite(first, steps, sources) : [],
    at === undefined ? [] : [{ atNs: last.atNs, at, did }],
  );
}

/** A write is appended, sent, committed and acknowledged. Finds the first of these that did not happen. */
function stalledWrite(write: NodeStep, steps: readonly NodeStep[], sources: Sources): SourceAction[] {
  const known = new Set(steps.flatMap(({ changes }) => changes.map(({ variable }) => variable)));
  if (!known.has('log') || !known.has('commit')) return [];
  const shown = (at: SourceLine | undefined, did: string): SourceAction[] =>
    at === undefined ? [] : [{ atNs: write.atNs, at, did }];
  const lastInCommit = (some: readonly NodeStep[]): SourceLine | undefined => {
    const lines = some.flatMap(({ blocks }) => blocks);
    return lastLineIn(sources, /commit|apply/i, lines) ?? lines.at(-1);
  };
  const later = steps.slice(steps.indexOf(write));
  const [appended] = changesOf('log', later);
  if (appended === undefined)
    return shown(
      declarationOf(sources, handlerName('write')),
      'received a write, but did not append it to its log',
    );
  const sending = later.findIndex(({ sent }) =>
    sent.some(({ call }) => call.type === 'AppendEntries' && call.entries.length > 0),
  );
  if (sending < 0) return actionOf(appended, 'appended a write, but sent no entry after that');
  const [committed] = changesOf('commit', later);
  if (committed !== undefined)
    return shown(
      lastInCommit([committed.step]) ?? committed.stack?.frames[0],
      `moved its commit index to ${committed.to}, but did not respond to a write`,
    );
  return shown(
    lastInCommit(later.slice(sending).filter(({ received }) => received !== undefined)) ??
      declarationOf(sources, /^advance_?commit$/i),
    'sent the entry of a write, but never moved its commit index',
  );
}

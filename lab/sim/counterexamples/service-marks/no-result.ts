/** Finds what keeps a clerk from its result: a blocked applier, the clerk's choice of servers, or a handler. */
import type { SourceTrace, WaitingGoroutine } from '../../../formats/recording/program-run.ts';
import { clerksId, describeCall } from '../../clocked/clerks/clerk-call.ts';
import { isResult, retryLine } from './in-clerk.ts';
import { matchingLine } from './in-handler.ts';
import { isApplier, type CodeLine } from './service-code.ts';
import { requestsOf, textOf, type ServiceRun, type SuspectLine, type TracedCall } from './service-run.ts';

/** A clerk that tries the servers in turn reaches each of five within this many requests. */
const recentAttempts = 6;

/** @param server the leader, or the server that was found to be stuck */
export function causeOfStall(
  run: ServiceRun,
  { waiting = [], deadlocks }: SourceTrace,
  call: TracedCall | undefined,
  server: string | undefined,
): SuspectLine | undefined {
  const nodes = [
    ...new Set([server ?? [], call?.attempts.at(-1)?.server ?? [], waiting.map(({ node }) => node)].flat()),
  ];
  const stuck = nodes.flatMap((node) => {
    const own = waiting.filter((each) => each.node === node);
    return (
      deadlockOn(
        run,
        deadlocks.filter((each) => each.node === node),
      ) ??
      stuckApplier(run, node, own) ??
      []
    );
  });
  return stuck[0] ?? (call && unserved(run, call, waiting, server));
}

function deadlockOn(run: ServiceRun, deadlocks: SourceTrace['deadlocks']): SuspectLine | undefined {
  const [found] = deadlocks.flatMap(({ node, holder, lockedAt }) => {
    const [locked] = run.code.own([lockedAt]);
    const { frames = [], state = '' } = typeof holder === 'object' ? holder : {};
    const [blocked] = run.code.own(frames);
    // An applier that waits for its next message has forgotten to unlock.
    const isIdle = blocked === undefined || (isApplier(blocked.owner) && /receive|select/.test(state));
    if (isIdle && locked !== undefined)
      return run.lastRun(node, locked, 'took a lock, and never released it');
    return blocked === undefined ? [] : run.lastRun(node, blocked, 'has been blocked here with a lock held');
  });
  return found;
}

function stuckApplier(
  run: ServiceRun,
  node: string,
  waiting: readonly WaitingGoroutine[],
): SuspectLine | undefined {
  const { code } = run;
  const isInApplier = ({ owner }: CodeLine): boolean => isApplier(owner);
  const appliers = waiting.filter(({ frames }) => code.own(frames).some(isInApplier));
  const [sending] = code.own(appliers.find(({ state }) => state.startsWith('chan send'))?.frames ?? []);
  if (sending !== undefined)
    return run.lastRun(node, sending, 'stopped applying entries, because nobody receives what it sends here');
  const isRaftBlocked = waiting.some(
    ({ state, frames }) =>
      state.startsWith('chan send') && frames.length > 0 && code.own(frames).length === 0,
  );
  if (!isRaftBlocked) return undefined;
  const [blocked] = code.own(appliers[0]?.frames ?? []);
  if (blocked !== undefined) return run.lastRun(node, blocked, 'stopped applying entries here');
  const event = run.events.findLastIndex(
    (each) => each.node === node && code.own(each.lines).some(isInApplier),
  );
  const ran = run.ran(node, event).filter(isInApplier);
  const at = ran.findLast(({ text }) => /^(?:return|break)\b/.test(text)) ?? ran.at(-1);
  return at && { event, at, did: 'stopped reading applyCh' };
}

function unserved(
  run: ServiceRun,
  call: TracedCall,
  waiting: readonly WaitingGoroutine[],
  leader: string | undefined,
): SuspectLine {
  const { attempts } = call;
  const last = attempts.at(-1);
  const operation = describeCall(call);
  const recent = attempts.slice(-recentAttempts);
  // The clerks' time has passed as well, so a clerk that has not sent anything in its second half is waiting.
  const nowNs = run.events.findLast(({ node }) => node === clerksId)?.atNs ?? 0;
  const [beganNs = 0, sentNs = 0] = [call.began, last?.sent ?? call.began].map(
    (event) => run.events[event]?.atNs,
  );
  const isQuiet = nowNs - sentNs > (nowNs - beganNs) / 2;
  const atLeader = requestsOf(call).filter((each) => each.server === leader && recent.includes(each));
  const lacksResponse = atLeader.length > 0 && atLeader.every(({ answered }) => answered === undefined);
  if (last?.arrived !== undefined && last.answered === undefined && (isQuiet || lacksResponse)) {
    const handler = run.code.handlerOf(textOf(last.request.type));
    const stacks = waiting
      .filter(({ node }) => node === last.server)
      .map(({ frames }) => run.code.own(frames));
    const at =
      stacks.find((frames) => frames.some(({ owner }) => owner === handler))?.[0] ?? matchingLine(run, last);
    return { event: last.arrived, at, did: `got ${operation}, and has been waiting here ever since` };
  }
  if (isQuiet) return retryLine(run, call, 'has stopped sending requests');
  const refused = atLeader.findLast(({ answered }) => answered !== undefined);
  if (refused?.answered === undefined)
    return retryLine(run, call, `keeps retrying, but not at ${leader ?? 'the leader'}`);
  if (isResult(refused))
    return retryLine(run, call, `keeps retrying, although ${leader} has responded with a result`);
  return {
    event: refused.answered,
    at: matchingLine(run, refused),
    did: `leads, but refused ${operation} again`,
  };
}

/** Finds the source line of a failure in a run with recorded stacks, and describes what happened there. */
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { raftRules } from '../../check/rules/rules.ts';
import type {
  ProgramRun,
  Crash,
  Deadlock,
  NodeStep,
  SourceLine,
  SourceTrace,
} from '../../formats/recording/program-run.ts';
import { actionAt, type SourceAction } from './action.ts';
import type { IdentifiedFailure, RuleViolation } from './identify-failure.ts';
import { sharedSlice } from './shared-slice.ts';
import {
  applyCaseLine,
  declarationOf,
  handlerName,
  lastLineIn,
  nameOf,
  responseLine,
  type Sources,
} from './source-lines.ts';
import { changeBehind } from './state-changes.ts';

const waitersMax = 3;

/** Returns the action that is the failure, followed by related ones. Empty if the evidence points to no line. */
export function locateFailure(
  failure: IdentifiedFailure,
  run: ProgramRun,
  sources: Sources,
): readonly SourceAction[] {
  switch (failure.kind) {
    case 'violation': {
      const steps = run.steps.filter(({ node, atNs }) => node === failure.node && atNs <= failure.atNs);
      const shared = sharedSlice(failure, steps, run.stalls, sources);
      if (shared.length > 0) return shared;
      const origins = changeBehind(failure.rule, steps, sources).map((action) => ({
        ...action,
        isOrigin: true,
      }));
      return [...violationActions(failure, run, sources), ...origins];
    }
    case 'crash':
      return crashActions(failure, run, sources);
    case 'deadlock':
      return deadlockActions(failure);
    case 'repeated-append': {
      const { id, atNs, to, request, rejections } = failure;
      const did = `kept sending AppendEntries with prevLogIndex ${request.prevLogIndex}, which ${to} rejected ${rejections} times`;
      return actionAt(run.sent.find((sent) => sent.id === id)?.stack, atNs, did);
    }
    case 'property':
      return [];
  }
}

function violationActions(
  { node, atNs, rule }: RuleViolation,
  run: ProgramRun,
  sources: Sources,
): SourceAction[] {
  const clause = raftRules[rule].messageClause ?? `, which broke the rule ${rule}`;
  const requests = new Map(run.messages.flatMap((line) => ('call' in line ? [[line.id, line]] : [])));
  // No virtual time passes while a node runs, so several messages can have the time of the violation.
  const sentThen = run.messages.filter(({ time }) => time === atNs);
  const actions = sentThen.flatMap((line): SourceAction[] => {
    if ('call' in line && line.from === node) {
      const { stack } = run.sent.find(({ id }) => id === line.id) ?? {};
      return actionAt(stack, atNs, `sent ${line.call.type} in term ${line.call.term}${clause}`);
    }
    const request = 'answer' in line ? requests.get(line.re) : undefined;
    if (!('answer' in line) || request?.to !== node) return [];
    const { method = request.call.type } = run.sent.find(({ id }) => id === request.id) ?? {};
    const at =
      responseLine(sources, method, line.answer.voteGranted === true || line.answer.success === true) ??
      guestResponseLine(
        run.steps.find(
          (step) => step.node === node && step.atNs === atNs && step.request?.from === request.from,
        ),
        sources,
      );
    const did = `${describeResponse(request.from, request.call, line.answer)}${clause}`;
    return at === undefined ? [] : [{ atNs, at, did }];
  });
  if (rule !== 'answered-when-committed') return actions.slice(0, 1);
  const applied = run.applied.findLast((each) => each.node === node && each.atNs <= atNs);
  return applied
    ? actionAt(applied.stack, applied.atNs, `applied entry ${applied.index} before a majority had it`)
    : [];
}

/** Returns the last line that a starter's handler ran, or its first line if the guest reports none. */
function guestResponseLine(step: NodeStep | undefined, sources: Sources): SourceLine | undefined {
  if (step?.request === undefined) return undefined;
  const name = handlerName(step.request.type);
  return lastLineIn(sources, name, step.blocks) ?? declarationOf(sources, name);
}

export function describeResponse(peer: string, { type, term }: Call, response: RpcResponse): string {
  return response.voteGranted === true
    ? `granted ${peer} its vote in term ${term}`
    : `answered ${type} from ${peer} with term ${response.term}`;
}

/** The tag with which `exitWith` in the bridge's `node/apply_order.go` starts its message. */
const outOfOrderTag = 'fatal error: apply out of order:';
/** How the messages of `snapshotProblem` in its `node/course_api.go` start. */
const badSnapshotTag = 'fatal error: applyCh delivered ';

export function crashActions(
  { node, atNs, message, stack, isHang }: Crash,
  { applied }: SourceTrace,
  sources: Sources,
): SourceAction[] {
  if (isHang) return actionAt(stack, atNs, `hung in an ${message}`);
  // The lab's service exits if applyCh skips or repeats an entry, or has a bad snapshot. The line is that of the send.
  const isBadSnapshot = message.startsWith(badSnapshotTag);
  if (isBadSnapshot || message.startsWith(outOfOrderTag)) {
    const sent = applied.findLast((each) => each.node === node && each.atNs <= atNs);
    const at = sent?.stack?.frames[0] ?? applyCaseLine(sources);
    const did = isBadSnapshot
      ? `delivered ${message.slice(badSnapshotTag.length).replace(/(?:;|, so) .*/, '')}`
      : `sent ${sent === undefined ? 'an entry' : `entry ${sent.index}`} on applyCh out of order`;
    return at === undefined ? [] : [{ atNs, at, did, stack: sent?.stack }];
  }
  const did = message.startsWith('panic: ')
    ? `panicked: ${message.slice('panic: '.length)}`
    : `exited: ${message}`;
  return actionAt(stack, atNs, did);
}

export function deadlockActions({ atNs, lockedAt, holder, waiters }: Deadlock): SourceAction[] {
  const blocked = typeof holder === 'object' ? holder : undefined;
  const [blockedAt] = blocked?.frames ?? [];
  const reason =
    holder === 'exited'
      ? ': the goroutine ended without calling Unlock'
      : blockedAt === undefined
        ? ''
        : `: the goroutine is blocked at ${nameOf(blockedAt)} [${blocked?.state}]`;
  const lines = [...new Set(waiters.flatMap(({ frames: [at] }) => (at === undefined ? [] : nameOf(at))))];
  const waiting =
    lines.length === 0
      ? ''
      : `, while other goroutines wait for it at ${lines.slice(0, waitersMax).join(', ')}`;
  return [
    ...(lockedAt === undefined
      ? []
      : [{ atNs, at: lockedAt, did: `took a lock and never released it${reason}` }]),
    ...actionAt(blocked, atNs, `blocked [${blocked?.state}] with the lock held${waiting}`),
  ];
}

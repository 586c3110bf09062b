/** Client commands. The leader appends them, and other nodes forward them to the leader. */
import type { RequestId } from './effects.ts';
import type { NodeId } from './ids.ts';
import type { Forward, ForwardRefused, RefusalReason } from './messages.ts';
import type { State } from './state.ts';

export function propose(state: State, request: RequestId, command: Uint8Array): void {
  if (state.role.kind === 'leader') {
    const reason = refusal(state);
    if (reason === null) append(state, command);
    else state.refused.push({ request, reason });
  } else if (state.leader === null) {
    state.refused.push({ request, reason: 'not-leader' });
  } else {
    state.outbox.send(state.leader, {
      kind: 'forward',
      term: state.term,
      incarnation: state.incarnation,
      attempt: request,
      command,
    });
  }
}

/** Handles a command that another node forwarded: appends or refuses it, but never forwards it further. */
export function onForward(state: State, from: NodeId, { incarnation, attempt, command }: Forward): void {
  const reason = refusal(state);
  if (reason === null) append(state, command);
  else state.outbox.send(from, { kind: 'forward-refused', term: state.term, incarnation, attempt, reason });
}

export function onForwardRefused(state: State, { incarnation, attempt, reason }: ForwardRefused): void {
  if (incarnation === state.incarnation) state.refused.push({ request: attempt, reason });
}

/**
 * Returns why this node cannot append a command now, or null if it can. A leader appends nothing during a
 * leadership transfer.
 */
function refusal(state: State): RefusalReason | null {
  if (state.role.kind !== 'leader' || state.role.transfer !== null) return 'not-leader';
  return state.storageFull ? 'out-of-space' : null;
}

function append(state: State, command: Uint8Array): void {
  const index = state.log.lastIndex + 1;
  state.log.append({ index, term: state.term, payload: { kind: 'command', command } });
}

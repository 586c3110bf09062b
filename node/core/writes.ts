/** Builds the next write to storage, and decides which messages must wait for it (Raft, figure 2). */
import type { AppendEffect } from './effects.ts';
import type { HardState } from './entry.ts';
import type { Outgoing } from './messages.ts';
import type { State } from './state.ts';

/**
 * Returns the next write to storage (`append`) and the messages that can be sent immediately (`send`). The
 * other messages are attached to the write and are sent once it is durable, because any state that a message
 * reports must survive a crash.
 *
 * Example from `testdata/slow-disk.txt`. n2 follows n1 in term 1, and its log is durable up to the `|`:
 *
 *     event                          log of n2    sent immediately           sent after the write
 *     n1 sends entry 4               1 2 3|4                                 append-ack, matched 4
 *     n1 sends a heartbeat           1 2 3|4      heartbeat-ack, matched 3
 *     n1 sends entry 5               1 2 3|4 5                               append-ack, matched 5
 *     n3 requests a vote in term 2   1 2 3|4 5                               vote, granted
 *     n3 requests a pre-vote         1 2 3|4 5                               pre-vote, granted
 *
 * A pre-vote is not binding, but this one still waits: it reveals that n2 is in term 2, and after a crash n2
 * could be back in term 1. For this reason, every message waits until the current term is persisted.
 */
export function takeWrites(state: State): { append: AppendEffect | null; send: readonly Outgoing[] } {
  const { term, votedFor, saved, durability, log, unsavedBase: base } = state;
  const mustSave = term !== saved.term || votedFor !== saved.votedFor || log.hasUnsaved() || base !== null;
  let { send, then } = state.outbox.take();
  if (!mustSave && durability.idle)
    return { append: null, send: then.length === 0 ? send : [...send, ...then] };
  if (term !== durability.term) [send, then] = [[], [...send, ...then]];
  if (!mustSave && then.length === 0) return { append: null, send };
  const { truncateFrom, entries } = log.takeUnsaved();
  const hardState: HardState = { term, votedFor, commit: state.commit };
  if (mustSave) state.saved = hardState;
  state.unsavedBase = null;
  const sequence = durability.begin(term, log.lastIndex, base?.position.index);
  return {
    append: { sequence, base, truncateFrom, entries, hardState: mustSave ? hardState : null, then },
    send,
  };
}

/** Mutants that treat a message from another term as one from the current term (Raft §5.1). */
import type { TermMessage } from '../core/messages.ts';
import type { ChangeParts, Mutations } from './mutant.ts';
import { rewriteIncoming } from './interceptors.ts';

const acceptsStale = (kind: TermMessage['kind']): ChangeParts =>
  rewriteIncoming((message, { status }) =>
    message.kind === kind && message.term < status.term ? { ...message, term: status.term } : message,
  );

export const terms: Mutations = {
  'counts-old-votes': { parts: acceptsStale('vote') },
  'obeys-old-leaders': { parts: acceptsStale('append') },
  'commits-across-terms': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'read-index-answer' ? { ...message, term: status.term } : message,
    ),
  },
  'counts-old-acknowledgements': { parts: acceptsStale('append-ack') },
};

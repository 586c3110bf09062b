/** Election mutants: they elect a node that must not win, or fail to elect one that could. */
import { isVoter } from '../core/configuration.ts';
import type { Mutations } from './mutant.ts';
import { rewriteIncoming } from './interceptors.ts';

export const elections: Mutations = {
  'votes-for-any-log': { rules: { isUpToDate: () => true } },
  'compares-logs-by-length': { rules: { isUpToDate: (candidate, voter) => candidate.index >= voter.index } },
  'votes-twice': { rules: { mayVote: () => true } },
  'counts-pre-votes': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'vote' && message.pre && message.granted && message.term === status.term
        ? { ...message, pre: false }
        : message,
    ),
  },
  'counts-refused-votes': {
    parts: rewriteIncoming((message) =>
      message.kind === 'vote' && !message.pre ? { ...message, granted: true } : message,
    ),
  },
  'is-disturbed': { rules: { hearsLeader: () => false } },
  'heeds-removed': {
    parts: rewriteIncoming((message, { status }) => {
      if (message.kind !== 'vote-request' || message.committed.index >= status.configIndex) return message;
      // The core ignores a removed candidate only if the candidate's commit index is too old to include the
      // removal. Raise that index in the request, so that the core no longer ignores the candidate.
      return { ...message, committed: { index: status.configIndex, term: 0 } };
    }),
  },
  'ignores-who-came-back': {
    parts: rewriteIncoming((message, { snapshotPoint }, from) =>
      message.kind === 'vote-request' && snapshotPoint.configuration.removed.includes(from) ? null : message,
    ),
  },
  'votes-as-voter-only': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'vote-request' && !message.pre && !isVoter(status, status.id) ? null : message,
    ),
  },
  'half-does-not-campaign': {
    rules: { mayCampaign: ({ voters }, node, installing) => voters.includes(node) && !installing },
  },
  'campaigns-while-installing': {
    rules: { mayCampaign: (configuration, node) => isVoter(configuration, node) },
  },
  'learns-nothing-from-votes': {
    parts: rewriteIncoming((message) =>
      message.kind === 'vote' || message.kind === 'vote-request'
        ? { ...message, committed: { index: 0, term: 0 } }
        : message,
    ),
  },
  'refuses-shorter-logs': {
    rules: {
      isUpToDate: (candidate, voter) => candidate.term >= voter.term && candidate.index >= voter.index,
    },
  },
  'pre-votes-need-same-term': {
    parts: rewriteIncoming((message, { status }) =>
      message.kind === 'vote-request' && message.pre && message.term !== status.term + 1 ? null : message,
    ),
  },
  'leads-alone': { rules: { mayLeadOn: () => true } },
};

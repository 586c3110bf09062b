/** Variants that differ in elections and in the handling of terms. */
import { isVoter, members } from '../core/configuration.ts';
import { countVotes as tally } from '../core/election.ts';
import type { Input } from '../core/effects.ts';
import type { Outgoing } from '../core/messages.ts';
import { countVotes } from '../core/quorum.ts';
import { committedPosition, hearsLeader, isFromRemoved } from '../core/voting.ts';
import type { Variants } from './variant.ts';

export const elections: Variants = {
  'no-pre-vote': {
    hooks: (state) => ({
      step(input, next) {
        next(input);
        const { role } = state;
        if (role.kind !== 'pre-candidate') return;
        // The core always starts with a pre-vote. Let it win that at once.
        for (const node of members(state.configuration)) role.votes.set(node, true);
        tally(state, role);
      },
      send: (outgoing) =>
        outgoing.message.kind === 'vote-request' && outgoing.message.pre ? [] : [outgoing],
    }),
  },
  'refuses-votes-while-led': {
    hooks: (state) => ({
      step(input, next) {
        next(input);
        if (input.kind !== 'message' || input.message.kind !== 'vote-request') return;
        const { from, message: request } = input;
        // The core has ignored the request if it did not move to the request's term.
        if (
          request.pre ||
          request.term <= state.term ||
          !hearsLeader(state) ||
          isFromRemoved(state, from, request)
        )
          return;
        const terms = { term: request.term, voterTerm: state.term };
        state.outbox.send(from, {
          kind: 'vote',
          ...terms,
          pre: false,
          granted: false,
          committed: committedPosition(state),
        });
      },
    }),
  },
  'no-leader-stickiness': {
    rules: { hearsLeader: () => false },
    // The contract's feature `membership` requires stickiness, so that a removed node cannot disrupt the others.
    parts: () => ({ omittedFeatures: ['membership', 'joint'] }),
    // A lease is safe only if the voters are sticky.
    tune: (tuning) => ({ ...tuning, leaseReads: false }),
    hooks: () => ({
      step(input, next) {
        // Even a leader considers a vote request that is part of a leadership transfer.
        if (input.kind === 'message' && input.message.kind === 'vote-request')
          next({ ...input, message: { ...input.message, transfer: true } });
        else next(input);
      },
    }),
  },
  'no-check-quorum': { rules: { mayLeadOn: () => true } },
  'candidate-ignores-refusals': {
    rules: {
      countVotes(configuration, voteOf) {
        const result = countVotes(configuration, voteOf);
        return result === 'lost' ? 'pending' : result;
      },
    },
  },
  'waits-for-all-votes': {
    hooks(state) {
      const held = new Map<string, Input>();
      return {
        step(input, next) {
          const isVote = input.kind === 'message' && input.message.kind === 'vote' && !input.message.pre;
          if (isVote && state.role.kind === 'candidate' && input.message.term === state.term) {
            // A voter may refuse the repetition of a request that it has granted.
            if (!held.has(input.from)) held.set(input.from, input);
          } else next(input);
          if (held.size === 0) return;
          const { role, configuration, electionElapsed, timing } = state;
          const isComplete = members(configuration).every(
            (node) => node === state.id || !isVoter(configuration, node) || held.has(node),
          );
          if (role.kind === 'candidate' && !isComplete && electionElapsed < timing.electionTicksMin / 2)
            return;
          for (const vote of held.values()) next(vote);
          held.clear();
        },
      };
    },
  },
  'refuses-repeated-vote': { rules: { mayVote: (votedFor) => votedFor === null } },
  'records-leader-as-vote': {
    hooks: (state) => ({
      step(input, next) {
        const { leader, term } = state;
        const isLeadersRequest =
          input.kind === 'message' &&
          input.from === leader &&
          input.message.kind === 'vote-request' &&
          !input.message.pre &&
          input.message.term === term;
        // The core grants no vote while it knows a leader.
        if (isLeadersRequest) state.leader = null;
        next(input);
        if (isLeadersRequest) state.leader = leader;
        state.votedFor = state.leader ?? state.votedFor;
      },
    }),
  },
  'repeats-vote-unchecked': {
    hooks: (state) => ({
      step(input, next) {
        const { term, votedFor, leader } = state;
        const isRetry =
          input.kind === 'message' &&
          input.from === votedFor &&
          input.message.kind === 'vote-request' &&
          !input.message.pre &&
          input.message.term === term;
        // While it knows no leader, the core handles the retry.
        if (!isRetry || leader === null || isFromRemoved(state, input.from, input.message)) {
          next(input);
          return;
        }
        const vote = { kind: 'vote', term, voterTerm: term, pre: false, granted: true } as const;
        state.outbox.sendWhenDurable(input.from, { ...vote, committed: committedPosition(state) });
      },
    }),
  },
  'retries-lost-election': {
    hooks(state) {
      const requests = new Map<string, Outgoing>();
      return {
        step(input, next) {
          next(input);
          const { role, term, log } = state;
          if (input.kind !== 'tick' || role.kind !== 'follower' || log.last.term !== term) return;
          for (const { to, message } of requests.values()) state.outbox.send(to, message);
          requests.clear();
        },
        send(outgoing) {
          const { to, message } = outgoing;
          if (state.role.kind === 'leader') requests.clear();
          else if (state.role.kind === 'candidate' && message.kind === 'vote-request' && !message.pre)
            requests.set(to, outgoing);
          return [outgoing];
        },
      };
    },
  },
  'repeats-vote-requests': {
    hooks(state) {
      const requests = new Map<string, Outgoing>();
      return {
        step(input, next) {
          next(input);
          const { role, term, electionElapsed, timing } = state;
          if (input.kind !== 'tick' || role.kind !== 'candidate') return;
          if (electionElapsed === 0 || electionElapsed % timing.heartbeatTicks !== 0) return;
          for (const { to, message } of requests.values())
            if (message.term === term && !role.votes.has(to)) state.outbox.sendWhenDurable(to, message);
        },
        send(outgoing) {
          const { to, message } = outgoing;
          if (message.kind === 'vote-request' && !message.pre) requests.set(to, outgoing);
          return [outgoing];
        },
      };
    },
  },
  'votes-in-previous-term': {
    hooks(state) {
      /** The last change of term that a vote request caused, until the response is sent. */
      let change: { readonly from: number; readonly to: number } | null = null;
      return {
        step(input, next) {
          const from = state.term;
          next(input);
          if (input.kind === 'message' && input.message.kind === 'vote-request' && state.term > from)
            change = { from, to: state.term };
        },
        send({ to, message }) {
          if (message.kind !== 'vote' || message.pre || message.term !== change?.to) return [{ to, message }];
          const voterTerm = change.from;
          change = null;
          return [{ to, message: { ...message, voterTerm } }];
        },
      };
    },
  },
  'refuses-votes-silently': {
    // A refused pre-vote is still sent, because a pre-candidate has no other way to learn a higher term.
    // So is the refusal of a node that cannot campaign: only it may know that its removal is committed.
    hooks: (state) => ({
      send: ({ to, message }) =>
        message.kind === 'vote' && !message.granted && !message.pre && isVoter(state.configuration, state.id)
          ? []
          : [{ to, message }],
    }),
  },
  'ignores-older-terms': {
    // The silent node must be able to spread its term by campaigning. A node that cannot campaign responds.
    needs: ['no-pre-vote', 'no-leader-stickiness'],
    hooks: (state) => ({
      step(input, next) {
        const isOlder = input.kind === 'message' && input.message.term < state.term;
        const isRequest =
          isOlder && ['vote-request', 'append', 'heartbeat', 'snapshot-chunk'].includes(input.message.kind);
        if (!isRequest || !isVoter(state.configuration, state.id)) next(input);
      },
    }),
  },
  'term-zero-is-local': {
    hooks: (state) => ({
      step(input, next) {
        const skipsTermCheck =
          input.kind === 'message' &&
          input.message.term === 0 &&
          (input.message.kind === 'append' || input.message.kind === 'heartbeat') &&
          state.role.kind !== 'leader' &&
          state.leader === null;
        next(skipsTermCheck ? { ...input, message: { ...input.message, term: state.term } } : input);
      },
    }),
  },
  'removed-leader-names-no-successor': {
    hooks: (state) => ({
      send: (outgoing) =>
        outgoing.message.kind === 'timeout-now' && !isVoter(state.configuration, state.id) ? [] : [outgoing],
    }),
  },
};

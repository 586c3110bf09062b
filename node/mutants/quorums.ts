/** Mutants that compute quorums incorrectly (Raft §5.2, §5.3, §6). */
import type { Configuration } from '../core/configuration.ts';
import { halves, members } from '../core/configuration.ts';
import type { LogIndex, NodeId } from '../core/ids.ts';
import { countVotes, quorumValue } from '../core/quorum.ts';
import type { Rules } from '../core/rules.ts';
import type { Mutations } from './mutant.ts';

/** Merges the old and new voters of a joint configuration into one voter set. */
const union = (configuration: Configuration): Configuration => ({
  ...configuration,
  voters: [...new Set([...configuration.voters, ...configuration.outgoing])],
  outgoing: [],
});

export const majorityOf = (voters: readonly NodeId[]): number => Math.floor(voters.length / 2) + 1;

/**
 * Builds a `replicatedIndex` rule. `heldIn` computes the replicated index for one set of voters. In a joint
 * configuration, the rule calls `heldIn` for the old and for the new voters, and returns the lower index.
 */
export const inEachHalf =
  (
    heldIn: (voters: readonly NodeId[], matchOf: (voter: NodeId) => LogIndex) => LogIndex,
  ): Rules['replicatedIndex'] =>
  (configuration, matchOf) =>
    Math.min(...halves(configuration).map((voters) => heldIn(voters, matchOf)));

/** Returns the highest index that at least `count` of `nodes` have replicated. */
export function heldBy(
  count: number,
  nodes: readonly NodeId[],
  matchOf: (node: NodeId) => LogIndex,
): LogIndex {
  return nodes.map(matchOf).sort((a, b) => b - a)[count - 1] ?? 0;
}

export const quorums: Mutations = {
  'elected-by-half': {
    rules: {
      countVotes: (configuration, voteOf) => {
        const { voters } = configuration;
        const granted = voters.filter((voter) => voteOf(voter) === true).length;
        const enough = Math.max(1, Math.floor(voters.length / 2));
        return granted >= enough ? 'won' : countVotes(configuration, voteOf);
      },
    },
  },
  'elected-by-union': {
    rules: { countVotes: (configuration, voteOf) => countVotes(union(configuration), voteOf) },
  },
  'commits-what-anyone-holds': {
    rules: { replicatedIndex: (configuration, matchOf) => heldBy(1, union(configuration).voters, matchOf) },
  },
  'commits-what-union-holds': {
    rules: { replicatedIndex: (configuration, matchOf) => quorumValue(union(configuration), matchOf) },
  },
  'commits-with-learners': {
    rules: {
      replicatedIndex: (configuration, matchOf) => {
        const majority = Math.floor(union(configuration).voters.length / 2) + 1;
        return heldBy(majority, members(configuration), matchOf);
      },
    },
  },
};

import type { RaftRuleName } from '../../../check/rules/rules.ts';

export interface ScenarioSource {
  /** What every correct Raft does here, as a sentence. */
  readonly expected: string;
  /** The rules whose violation the scenario turns into harm. Harm does not prove which rule was violated. */
  readonly rules: readonly RaftRuleName[];
  /** The lines, without the last one, which heals the network and demands progress. */
  readonly text: string;
}

export type ScenarioSources = Readonly<Record<string, ScenarioSource>>;

/** The leader commits writes with these peers, which need not learn of that. */
export function commit(leader: string, peers: string, writes = 1): string {
  return `send ${writes} writes to ${leader}
    run ${leader} with ${peers} until commits`;
}

/** The leader and these peers apply writes. */
export function agree(leader: string, peers: string, writes = 1): string {
  return `send ${writes} writes to ${leader}
    run ${leader} with ${peers} until catches-up`;
}

/** n1 leads, and all nodes have applied one write. */
export const established = `elect n1 with all
  ${agree('n1', 'all')}`;

/** The node overwrites what it lacks, if it can win an election. */
export function tryTakeover(node: string, peers: string): string {
  return `try elect ${node} with ${peers}
    try send 1 write to ${node}
    try run ${node} with ${peers} until commits`;
}

/** The node starts an election, and its requests for these peers' votes are delayed. */
export function delayedCampaign(node: string, peers: string): string {
  return `run ${node} with ${peers} until campaigns
    run ${node} with ${peers} for 1 round-trip, hold requests`;
}

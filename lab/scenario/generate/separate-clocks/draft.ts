import type { Random } from '@raft-lab/workloads';
import type { Topic } from '../../topics.ts';

/** An episode with separate clocks that is being written. Its lines have no `try` yet, and name nodes only by their ids. */
export interface EpisodeDraft {
  readonly random: Random;
  readonly topic: Topic;
  nodes: readonly string[];
  compactEvery: number | undefined;
  lines: string[];
}

export const draftClerks = ['c1', 'c2', 'c3', 'c4'];

/** Returns the node that a line is about, and then its peers. */
export function nodesIn(line: string): string[] {
  return line.match(/\bn\d\b/g) ?? [];
}

/** Two keys are enough to mix up results, and most bugs need several operations on one. */
export function someOperation(random: Random): string {
  return `${random.pick(['append', 'append', 'append', 'append', 'put', 'bad-put', 'get', 'get', 'get'])} ${random.pick(['x', 'x', 'x', 'y'])}`;
}

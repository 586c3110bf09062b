import type { Random } from '@raft-lab/workloads';
import { type Topic, isServiceTopic, upToTopic } from '../../topics.ts';
import { parseScenario, scenarioFrom } from '../../parse-scenario.ts';
import type { Opening } from '../draw-episode.ts';
import type { Scenario } from '../../scenario.ts';
import { numberedNodes } from '../../node-ids.ts';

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

export const ownNode = (line: string): string => nodesIn(line)[0] ?? 'n1';

export function openingDraft({ name, text }: Opening, topic: Topic, random: Random): EpisodeDraft {
  const { nodes: size, compactEvery, actions } = parseScenario(text, { file: name });
  const nodes = numberedNodes(size);
  const lines = actions.map((action) => {
    const line = action.text.replace(/^try /, '');
    return line.replace('with all', `with ${nodes.filter((id) => id !== nodesIn(line)[0]).join(' ')}`);
  });
  return { random, topic, nodes, compactEvery, lines };
}

/** No line but `converge` has to succeed. */
export function scenarioOfDraft(
  { topic, nodes, compactEvery, lines }: EpisodeDraft,
  seed?: number,
): Scenario {
  const named = lines.map((line) => Number(/^call c(\d)/.exec(line)?.[1] ?? 0));
  const clerks = isServiceTopic(topic) ? Math.max(draftClerks.length, ...named) : undefined;
  const optional = lines.map((line) => (line === 'converge' ? line : `try ${line}`));
  return upToTopic(
    scenarioFrom({ clocks: 'separate', nodes: nodes.length, clerks, seed, compactEvery }, optional),
    topic,
  );
}

/** Two keys are enough to mix up results, and most bugs need several operations on one. */
export function someOperation(random: Random): string {
  return `${random.pick(['append', 'append', 'append', 'append', 'put', 'bad-put', 'get', 'get', 'get'])} ${random.pick(['x', 'x', 'x', 'y'])}`;
}

/**
 * A node whose term, vote, log or snapshot is wrong does no harm while the others outvote it. A second step makes the
 * cluster depend on it: it forms a bare majority with the nodes that know least.
 */
import { type EpisodeDraft, nodesIn } from './draft.ts';
import { withRestarts } from './variations.ts';

/** Returns the lines of each way in which the node can decide, by name. They belong before the scenario's last line. */
export function secondSteps({ topic, nodes, lines }: EpisodeDraft, node: string): Record<string, string[]> {
  const lastNamed = (each: string): number => lines.findLastIndex((line) => nodesIn(line).includes(each));
  const others = nodes.filter((each) => each !== node).toSorted((a, b) => lastNamed(a) - lastNamed(b));
  const informed = others.splice(Math.floor(nodes.length / 2));
  const [rival = node, ...voters] = others;
  const links = leads(rival, [node, ...voters]);
  return {
    leads: leads(node, others),
    links,
    ...(withRestarts.includes(topic) && { restarts: [`restart ${node}`, ...links] }),
    remains: informed.map((each) => `kill ${each}`),
  };
}

function leads(node: string, voters: readonly string[]): string[] {
  const majority = `${node} with ${voters.join(' ')}`;
  return [`elect ${majority}`, `send 1 write to ${node}`, `run ${majority} until commits`];
}

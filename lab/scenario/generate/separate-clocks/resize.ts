/**
 * Changes the number of nodes. A new node is the twin of an old one: it gets the same messages and faults, so that most
 * majorities stay majorities.
 */
import { type EpisodeDraft, nodesIn } from './draft.ts';
import { numberedNodes } from '../../node-ids.ts';

export function resize(draft: EpisodeDraft, size: number): void {
  const nodes = numberedNodes(size);
  const added = nodes.slice(draft.nodes.length);
  const twins = new Map(draft.random.sample(draft.nodes, added.length).map((node, at) => [node, added[at]]));
  draft.nodes = nodes;
  draft.lines = draft.lines.flatMap((line) => {
    const [node, ...peers] = nodesIn(line);
    if (node === undefined) return line;
    if (!nodes.includes(node)) return [];
    const ofTwins = [node, ...peers].flatMap((each) => twins.get(each) ?? []);
    if (/^(?:restart|snapshot|stall) /.test(line))
      return [node, ...ofTwins].map((each) => line.replace(node, each));
    if (peers.length === 0) return line;
    const reached = [...peers.filter((peer) => nodes.includes(peer)), ...ofTwins];
    return reached.length === 0 ? [] : line.replace(/with(?: n\d)+/, `with ${reached.join(' ')}`);
  });
}

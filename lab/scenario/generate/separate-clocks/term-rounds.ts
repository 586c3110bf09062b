/** Writes rounds in which one node after another leads, mostly with a bare majority. */
import { type EpisodeDraft, draftClerks, someOperation } from './draft.ts';
import { isServiceTopic } from '../../topics.ts';

export function termRounds(draft: EpisodeDraft, count: number): void {
  const { random, nodes, lines } = draft;
  const enough = Math.floor(nodes.length / 2);
  const othersThan = (node: string | undefined): string[] => nodes.filter((each) => each !== node);
  /** How up to date each log probably is, so that most elections succeed. */
  const ranks = new Map<string, number>();
  const rankOf = (node: string): number => ranks.get(node) ?? 0;
  const votersOf = (node: string): string[] =>
    othersThan(node).filter((each) => rankOf(each) <= rankOf(node));
  let deposed: string | undefined;
  for (let round = 0; round < count; round += 1) {
    const electable = othersThan(deposed).filter((node) => votersOf(node).length >= enough);
    const isFair = electable.length > 0 && random.chance(0.9);
    const node = random.pick(isFair ? electable : nodes);
    lines.push(
      `elect ${node} with ${random.sample(isFair ? votersOf(node) : othersThan(node), enough).join(' ')}`,
    );
    for (let left = random.int(1, 3); left > 0; left -= 1) {
      const peers = random.sample(
        othersThan(node),
        random.pick([0, 1, enough, enough, enough, nodes.length]),
      );
      if (random.chance(0.8)) ranks.set(node, lines.push(...requests(draft, node)));
      const goal =
        peers.length >= enough && random.chance(0.75)
          ? `until ${random.pick(['commits', 'catches-up'])}`
          : `for ${random.int(1, 4)} round-trips`;
      if (peers.length > 0) lines.push(`run ${node} with ${peers.join(' ')} ${goal}`);
      for (const peer of peers) ranks.set(peer, rankOf(node));
    }
    deposed = node;
  }
  lines.push('converge');
}

function requests({ random, topic }: EpisodeDraft, node: string): string[] {
  if (!isServiceTopic(topic)) return [`send ${random.pick([1, 1, 3])} writes to ${node}`];
  return random
    .sample(draftClerks, random.int(1, 3))
    .map(
      (clerk) =>
        `call ${clerk} ${someOperation(random)} at ${node}${random.chance(0.2) ? ', drop responses' : ''}`,
    );
}

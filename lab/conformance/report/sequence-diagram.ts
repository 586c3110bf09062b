/** The end of a conversation between the asked node and its peers, as a diagram of space and time. */
import { renderSpaceTime } from '../../results/diagram/space-time.ts';
import type { TestResult } from '../runner/test-result.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';

const nsPerMs = 1e6;
/** The diagram shows the end of the conversation, when the rule is broken. */
const shownMs = 60;
/** Longer than a message takes on one machine, so that its arrow leans. */
const drawnDelayMs = 0.6;

/** Marks a broken rule at the end. */
export function renderSequenceDiagram(
  conversation: readonly TranscriptEntry[],
  outcome: TestResult['outcome'],
): string {
  const endMs = (conversation.at(-1)?.atMs ?? 0) + drawnDelayMs;
  const messages = conversation.filter(({ kind, atMs }) => kind !== 'event' && atMs >= endMs - shownMs);
  const fromNs = ((messages[0]?.atMs ?? endMs) - drawnDelayMs) * nsPerMs;
  const toNs = endMs * nsPerMs;
  const nodes = [...new Set(['client', 'n1', ...messages.flatMap(({ from, to }) => [from, to])])].filter(
    (name) => name !== 'client' || messages.some(({ from }) => from === 'client'),
  );
  return renderSpaceTime({
    fromNs,
    toNs,
    nodes,
    standings: nodes.map((node) => ({ node, fromNs, toNs, state: 'up', role: 'follower', term: 1 })),
    passages: messages.map(({ from, to, topic, says, atMs, isLost }, id) => ({
      id,
      from,
      to,
      topic,
      says,
      sentNs: atMs * nsPerMs,
      endNs: (atMs + drawnDelayMs) * nsPerMs,
      fate: isLost === true ? 'lost' : 'arrived',
    })),
    marks: outcome === 'failed' ? [{ node: 'n1', atNs: toNs, kind: 'rule' }] : [],
  });
}

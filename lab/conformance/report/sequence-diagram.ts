/** Renders the end of a test case's transcript as a sequence diagram. */
import type { Markup } from '../../support/escape.ts';
import { renderSpaceTime } from '../../results/diagram/space-time.ts';
import type { TestResult } from '../runner/test-result.ts';
import type { TranscriptEntry } from '../harness/transcript.ts';

const nsPerMs = 1e6;
/** The diagram shows only the last milliseconds of the transcript, where the violation is. */
const shownMs = 60;
/**
 * The latency with which every message is shown. It exceeds the real latency on loopback, so that the arrows
 * visibly slant.
 */
const arrowDelayMs = 0.6;

/** Returns an SVG diagram. For a failed test case, it marks the violation at the end. */
export function renderSequenceDiagram(
  transcript: readonly TranscriptEntry[],
  outcome: TestResult['outcome'],
): Markup {
  const endMs = (transcript.at(-1)?.atMs ?? 0) + arrowDelayMs;
  const messages = transcript.filter(({ kind, atMs }) => kind !== 'event' && atMs >= endMs - shownMs);
  const fromNs = ((messages[0]?.atMs ?? endMs) - arrowDelayMs) * nsPerMs;
  const toNs = endMs * nsPerMs;
  const nodes = [...new Set(['client', 'n1', ...messages.flatMap(({ from, to }) => [from, to])])].filter(
    (name) => name !== 'client' || messages.some(({ from }) => from === 'client'),
  );
  return renderSpaceTime({
    fromNs,
    toNs,
    nodes,
    roleSpans: nodes.map((node) => ({ node, fromNs, toNs, state: 'up', role: 'follower', term: 1 })),
    transmissions: messages.map(({ from, to, topic, says, atMs, isLost }, id) => ({
      id,
      from,
      to,
      topic,
      says,
      sentNs: atMs * nsPerMs,
      endNs: (atMs + arrowDelayMs) * nsPerMs,
      delivery: isLost === true ? 'lost' : 'arrived',
    })),
    marks: outcome === 'failed' ? [{ node: 'n1', atNs: toNs, kind: 'rule' }] : [],
  });
}

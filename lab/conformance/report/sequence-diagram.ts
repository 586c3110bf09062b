/** Renders the decisive moments of a test case's transcript as sequence diagrams. */
import { renderSpaceTime } from '../../results/diagram/space-time.ts';
import type { TestResult } from '../runner/test-result.ts';
import { isSetup, type TranscriptEntry } from '../harness/transcript.ts';
import { markup, stacked, type Markup } from '../../support/escape.ts';
import { transcriptSteps } from './transcript-lines.ts';

const nsPerMs = 1e6;
/** A diagram shows only this many milliseconds, so that its arrows can be told apart. */
const shownMs = 60;
/**
 * The latency with which every message is shown. It exceeds the real latency on loopback, so that the arrows
 * visibly slant.
 */
const arrowDelayMs = 0.6;
const setupShownMax = 5;

/**
 * Returns a diagram of the end of the transcript, which marks the violation of a failed test case. Before it come
 * the faults as captions, and each overwrite as a diagram of its own.
 */
export function renderSequenceDiagram(
  transcript: readonly TranscriptEntry[],
  outcome: TestResult['outcome'],
): Markup {
  const endMs = transcript.at(-1)?.atMs ?? 0;
  const setup = transcript
    .filter(isSetup)
    .slice(-setupShownMax)
    .flatMap((entry) => {
      const { kind, from, to, atMs } = entry;
      const caption = transcriptSteps([entry]).map(
        ({ label, text }) => markup`<p class="soft">${label}: ${text}</p>`,
      );
      if (kind === 'event' || atMs >= endMs - shownMs) return caption;
      const response = transcript.find(
        (other) => other.atMs >= atMs && other.kind === 'answer' && other.from === to && other.to === from,
      );
      return [...caption, diagramOf(response === undefined ? [entry] : [entry, response], false)];
    });
  const last = transcript.filter(({ kind, atMs }) => kind !== 'event' && atMs >= endMs - shownMs);
  return stacked([...setup, diagramOf(last, outcome === 'failed', endMs)]);
}

function diagramOf(
  messages: readonly TranscriptEntry[],
  hasFailed: boolean,
  endMs = messages.at(-1)?.atMs ?? 0,
): Markup {
  const fromNs = ((messages[0]?.atMs ?? endMs) - arrowDelayMs) * nsPerMs;
  const toNs = (endMs + arrowDelayMs) * nsPerMs;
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
    marks: hasFailed ? [{ node: 'n1', atNs: toNs, kind: 'rule' }] : [],
  });
}

/** Formats the messages and events of a test case as text. */
import type { ScreenStep } from '../../results/report/failure-screen.ts';
import { realNode } from '../harness/settings.ts';
import type { CitedTranscript } from '../harness/transcript-line.ts';
import { isSetup, type TranscriptEntry } from '../harness/transcript.ts';

const linesShownDefault = 14;
const setupLinesMax = 5;
const timeWidth = 9;
const msPerSecond = 1_000;

/** One message or event, or the same message to or from several nodes. */
export interface MergedLine extends Omit<TranscriptEntry, 'from' | 'to' | 'nodes'> {
  readonly from: ReadonlySet<string>;
  readonly to: ReadonlySet<string>;
  /** The position of the line's last entry in the transcript. */
  readonly position: number;
  /** Whether the evidence cites one of its entries. */
  readonly isKey: boolean;
}

const mergeWindowMs = 2;

/** Merges identical messages to or from several nodes, if they are less than `windowMs` apart. */
export function mergedLines({ transcript, events }: CitedTranscript, windowMs = mergeWindowMs): MergedLine[] {
  const lines: MergedLine[] = [];
  for (const [position, entry] of transcript.entries()) {
    const { from, to, kind, says, atMs, isLost } = entry;
    const isKey = events.includes(position);
    // Merge only into lines after the receiver's last message, so that a response never appears before its
    // request.
    const since = lines.findLastIndex((line) => line.from.has(to)) + 1;
    const similar = lines
      .slice(since)
      .findLast((line) => line.says === says && line.kind === kind && line.isLost === isLost);
    const isClose = similar !== undefined && atMs - similar.atMs < windowMs;
    if (isClose && (similar.from.has(from) || similar.to.has(to))) {
      const ends = { from: new Set([...similar.from, from]), to: new Set([...similar.to, to]) };
      lines[lines.indexOf(similar)] = { ...similar, ...ends, position, isKey: isKey || similar.isKey };
    } else lines.push({ ...entry, from: new Set([from]), to: new Set([to]), position, isKey });
  }
  return lines;
}

export function describeLine({ from, to, kind, says, isLost }: MergedLine): string {
  if (kind === 'event') return says;
  return `${[...from].join(', ')} → ${[...to].join(', ')}  ${says}${isLost === true ? ' (lost)' : ''}`;
}

/** Returns one step for each message or event. */
export function transcriptSteps(cited: CitedTranscript): readonly ScreenStep[] {
  const lines = mergedLines(cited);
  const end = lines.findLastIndex(({ isKey }) => isKey);
  // A response does not name its request, so an earlier request without its own response would make it ambiguous.
  const asked = lines.findLastIndex(({ isKey, kind }) => isKey && kind === 'request');
  return lines.map((line, at) => ({
    isKey: line.isKey,
    ...(end >= 0 && at > end && { isAfterProof: true }),
    isInput:
      (line.kind === 'request' && at >= asked && !line.says.startsWith('GET /')) ||
      (line.kind === 'call' && line.to.has(realNode) && line.topic !== 'heartbeat'),
    isSetup: isSetup(line),
    label: `${(line.atMs / msPerSecond).toFixed(3)} s`,
    text: describeLine(line),
  }));
}

/** Two requests with their responses show whether the node repeats itself. */
const lastMessagesShown = 4;

/** Returns the last messages between the node and the sender of its last input, up to that input. */
export function lastExchanges(transcript: readonly TranscriptEntry[]): readonly TranscriptEntry[] {
  const messages = transcript.filter(({ kind }) => kind !== 'event');
  const past = messages.slice(0, messages.findLastIndex(({ to }) => to === realNode) + 1);
  const peer = past.at(-1)?.from;
  return past.filter(({ from, to }) => from === peer || to === peer).slice(-lastMessagesShown);
}

/** Formats the end of a transcript and its earlier key messages, faults and overwrites, with one line per message or event. */
export function renderTranscript(cited: CitedTranscript, linesShown = linesShownDefault): readonly string[] {
  const steps = transcriptSteps(cited);
  const setup = steps
    .slice(0, -linesShown)
    .filter((step) => step.isSetup === true)
    .slice(-setupLinesMax);
  let next = 0;
  const kept = new Set([...setup, ...steps.slice(-linesShown)]);
  const shown = steps.filter((step) => step.isKey === true || kept.has(step));
  return shown.flatMap((step) => {
    const omitted = steps.indexOf(step, next) - next;
    next += omitted + 1;
    const line = `${step.label.padStart(timeWidth)}  ${step.text}`;
    return omitted === 0
      ? line
      : [`${''.padEnd(timeWidth)}  … ${omitted} ${omitted === 1 ? 'line' : 'lines'} left out`, line];
  });
}

/** Formats the messages and events of a test case as text. */
import type { ScreenStep } from '../../results/report/failure-screen.ts';
import { realNode } from '../harness/settings.ts';
import { isSetup, type TranscriptEntry } from '../harness/transcript.ts';

const linesShownDefault = 14;
const setupLinesMax = 5;
const timeWidth = 9;
const msPerSecond = 1_000;

interface Line extends Omit<TranscriptEntry, 'from' | 'to'> {
  readonly from: Set<string>;
  readonly to: Set<string>;
}

/** Identical messages to or from several nodes are merged into one line if they are less than this far apart. */
const mergeWindowMs = 2;

/** Returns one step for each message or event. */
export function transcriptSteps(transcript: readonly TranscriptEntry[]): readonly ScreenStep[] {
  const lines: Line[] = [];
  for (const entry of transcript) {
    const { from, to, kind, says: text, atMs } = entry;
    // Merge only into lines after the receiver's last message, so that a response never appears before its
    // request.
    const since = lines.findLastIndex((line) => line.from.has(to)) + 1;
    const similar = lines.slice(since).findLast((line) => line.says === text && line.kind === kind);
    const isClose = similar !== undefined && atMs - similar.atMs < mergeWindowMs;
    if (isClose && (similar.from.has(from) || similar.to.has(to))) {
      similar.from.add(from);
      similar.to.add(to);
      if (entry.isKey === true) lines[lines.indexOf(similar)] = { ...similar, isKey: true };
    } else lines.push({ ...entry, from: new Set([from]), to: new Set([to]) });
  }
  return lines.map(({ from, to, kind, says: text, atMs, isLost, isOverwrite, isKey, topic }) => ({
    isKey: isKey === true,
    isInput: kind === 'request' || (kind === 'call' && to.has(realNode) && topic !== 'heartbeat'),
    isSetup: isSetup({ kind, ...(isOverwrite && { isOverwrite }) }),
    label: `${(atMs / msPerSecond).toFixed(3)} s`,
    text:
      kind === 'event'
        ? text
        : `${[...from].join(', ')} → ${[...to].join(', ')}  ${text}${isLost === true ? ' (lost)' : ''}`,
  }));
}

/** Formats the end of a transcript and its earlier key messages, faults and overwrites, with one line per message or event. */
export function renderTranscript(
  transcript: readonly TranscriptEntry[],
  linesShown = linesShownDefault,
): readonly string[] {
  const steps = transcriptSteps(transcript);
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

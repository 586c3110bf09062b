/** Turns the transcript of a test case into the landmarks of the step-by-step view. */
import type { Input, Output, Recording } from '../../formats/recording/recording.ts';
import type { Landmark } from '../../results/report/view-data.ts';
import { definedFields } from '../../results/story/reported-fields.ts';
import type { NodeFields, StepMark } from '../../results/story/story.ts';
import { untranslated } from '../../results/story/text.ts';
import { realNode } from '../harness/settings.ts';
import { isSetup, type TranscriptEntry } from '../harness/transcript.ts';
import { caseDiagram } from './case-diagram.ts';
import { describeLine, mergedLines, type Line } from './transcript-lines.ts';

/** How a test case that did not pass ends. */
export interface Ending {
  readonly mark: StepMark;
  /** Whether the last key message of the node shows the failure. If none does, the ending is a landmark of its own. */
  readonly isMessage: boolean;
  readonly atMs: number;
  readonly sentence: string;
  readonly hasExited?: boolean | undefined;
}

const nsPerMs = 1e6;
/** A busy machine spreads out the copies of a broadcast. This is still less than a heartbeat interval. */
const broadcastMs = 25;
/** Without a recording, this many of the last lines are shown beside the key ones. */
const recentLinesMax = 50;

export function caseLandmarks(
  transcript: readonly TranscriptEntry[],
  ending?: Ending,
  recording?: Recording,
): Landmark[] {
  const lines = mergedLines(transcript, recording === undefined ? broadcastMs : undefined);
  const witness = lines.findLast(
    ({ isKey, from, kind }) =>
      ending?.isMessage === true && isKey === true && kind !== 'event' && from.has(realNode),
  );
  const evidenceAfter = (count: number, hasExited = false): Partial<Landmark> => {
    if (recording !== undefined || count === 0) return {};
    const last = transcript[Math.max(...lines.slice(0, count).map(({ position }) => position))];
    const nodes = last?.nodes?.map(({ id, state, ...known }): NodeFields =>
      hasExited && id === realNode
        ? { id, state: 'down', fields: {} }
        : { id, state, fields: definedFields(known) },
    );
    return { nodes, diagram: caseDiagram(lines, count).text };
  };
  const landmarks = lines.flatMap((line, at): Landmark[] => {
    const isRecent = recording === undefined && at >= lines.length - recentLinesMax;
    if (!isRecent && line.isKey !== true && !isSetup(line)) return [];
    return [
      {
        atNs: line.atMs * nsPerMs,
        sentence: untranslated(describeLine(line)),
        isKey: line.isKey,
        mark: line === witness ? ending?.mark : undefined,
        event: recording && eventOf(line, recording),
        ...evidenceAfter(at + 1),
      },
    ];
  });
  if (ending === undefined || witness !== undefined) return landmarks;
  const { sentence, mark, atMs, hasExited } = ending;
  const atNs = Math.max(atMs, transcript.at(-1)?.atMs ?? 0) * nsPerMs;
  const position = recording?.events.length;
  return [
    ...landmarks,
    { atNs, position, sentence: untranslated(sentence), mark, ...evidenceAfter(lines.length, hasExited) },
  ];
}

/** A message in virtual time is under way for less than this. */
const delayNsMax = 3e6;

/** Finds the event in which the node received or sent a message, if only one comes into consideration. */
function eventOf({ kind, from, to, atMs }: Line, { events }: Recording): number | undefined {
  if (kind === 'event') return undefined;
  const isSent = from.has(realNode);
  const [other] = isSent ? to : from;
  const matches = (each: Input | Output): boolean =>
    'peer' in each
      ? each.peer === other && (each.kind === 'request') === (kind === 'call')
      : 'client' in each && other === 'client';
  const [first, ...others] = events.flatMap(({ atNs, input, outputs }, at) => {
    const delayNs = Math.round(atNs - atMs * nsPerMs) * (isSent ? -1 : 1);
    return delayNs >= 0 && delayNs < delayNsMax && (isSent ? outputs : [input]).some(matches) ? at : [];
  });
  return others.length === 0 ? first : undefined;
}

/** Turns the transcript of a test case into the captions of the step-by-step view. */
import { rpcRequestSchema, rpcResponseSchema } from '../../formats/history/rpc.ts';
import type { Input, Output, Recording } from '../../formats/recording/recording.ts';
import type { Caption } from '../../results/report/view-data.ts';
import { definedFields } from '../../explain/story/reported-fields.ts';
import type { NodeFields, StepMark } from '../../explain/story/story.ts';
import { untranslated } from '../../explain/story/text.ts';
import { realNode } from '../harness/settings.ts';
import { describeResponse } from '../../explain/story/message-text.ts';
import { broadcastMs, exitEvent, isSetup, transcriptEntryOf } from '../harness/transcript.ts';
import type { CitedTranscript } from '../harness/transcript-line.ts';
import { caseDiagram } from './case-diagram.ts';
import { describeLine, mergedLines, type MergedLine } from './transcript-lines.ts';

/** How a test case that did not pass ends. */
export interface CaseEnding {
  readonly mark: StepMark;
  /** Whether the last key message of the node shows the failure. If none does, the ending is a caption of its own. */
  readonly isMessage: boolean;
  readonly atMs: number;
  readonly sentence: string;
  readonly hasExited?: boolean | undefined;
}

const nsPerMs = 1e6;
/** Without a recording, this many of the last lines are shown beside the key ones. */
const recentLinesMax = 50;
/** A message that took longer, for example to a paused node, is not tied to an event. */
const delayNsMax = 5e6;

export function caseCaptions(cited: CitedTranscript, ending?: CaseEnding, recording?: Recording): Caption[] {
  const { transcript } = cited;
  // The ending has its own caption for an exit.
  const lines = mergedLines(cited, recording === undefined ? broadcastMs : undefined).filter(
    ({ says }) => says !== exitEvent,
  );
  const witness = lines.findLast(
    ({ isKey, from, kind }) => ending?.isMessage === true && isKey && kind !== 'event' && from.has(realNode),
  );
  const evidenceAfter = (count: number, hasExited = false): Partial<Caption> => {
    if (recording !== undefined || count === 0) return {};
    const last = transcript[Math.max(...lines.slice(0, count).map(({ position }) => position))];
    const nodes = last?.nodes?.map(({ id, state, ...known }): NodeFields =>
      hasExited && id === realNode
        ? { id, state: 'down', fields: {} }
        : { id, state, fields: definedFields(known) },
    );
    return { nodes, diagram: caseDiagram(lines, count).text };
  };
  const captions = lines.flatMap((line, at): Caption[] => {
    const isRecent = recording === undefined && at >= lines.length - recentLinesMax;
    if (!isRecent && !line.isKey && !isSetup(line)) return [];
    return [
      {
        atNs: line.atMs * nsPerMs,
        sentence: untranslated(describeLine(line)),
        ...(line.isKey && { isKey: true }),
        mark: line === witness ? ending?.mark : undefined,
        event: recording && eventOf(line, recording),
        // What the harness does comes before the node's reaction at the same time.
        position: recording?.events.filter(({ atNs }) => atNs < Math.round(line.atMs * nsPerMs)).length,
        ...evidenceAfter(at + 1),
      },
    ];
  });
  if (ending === undefined || witness !== undefined) return captions;
  const { sentence, mark, atMs, hasExited } = ending;
  const atNs = Math.max(atMs, transcript.at(-1)?.atMs ?? 0) * nsPerMs;
  const position = recording?.events.length;
  return [
    ...captions,
    { atNs, position, sentence: untranslated(sentence), mark, ...evidenceAfter(lines.length, hasExited) },
  ];
}

/** Finds the nearest event in which the node received or sent a line's message. */
function eventOf(line: MergedLine, { events }: Recording): number | undefined {
  const lineNs = Math.round(line.atMs * nsPerMs);
  if (line.kind === 'event' || lineNs < (events[0]?.atNs ?? 0) - nsPerMs) return undefined;
  const found = line.from.has(realNode)
    ? events.findLastIndex(
        ({ atNs, outputs }) => atNs <= lineNs && outputs.some((each) => describes(line, each)),
      )
    : events.findIndex(({ atNs, input }) => atNs >= lineNs && describes(line, input));
  return Math.abs((events[found]?.atNs ?? Infinity) - lineNs) < delayNsMax ? found : undefined;
}

function describes({ kind, from, to, says }: MergedLine, each: Input | Output): boolean {
  const [other] = from.has(realNode) ? to : from;
  if (each.kind === 'reply') return other === 'client' && says.startsWith(String(each.status));
  if (each.kind === 'client')
    return other === 'client' && says.startsWith('GET') === (each.operation === 'read');
  if (!('peer' in each) || each.peer !== other || (each.kind === 'request') !== (kind === 'call'))
    return false;
  const [call, response] = [
    rpcRequestSchema.safeParse(each.message).data,
    rpcResponseSchema.safeParse(each.message).data,
  ];
  const text =
    call === undefined ? response && describeResponse(response) : transcriptEntryOf('', '', call).says;
  // Only the harness can decode commands, and knows that a response is one to a pre-vote.
  const plain = (whole: string): string => whole.replace(/\[.*\]|pre-/, '');
  return text !== undefined && plain(says).startsWith(plain(text));
}

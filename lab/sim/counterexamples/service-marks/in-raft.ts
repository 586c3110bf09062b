/** Finds a line in the Raft below a key-value service, for a failure that the service has not caused. */
import { aliasedRequest } from '../../../explain/marks/aliased-request.ts';
import { codeAt, recordedSources } from '../../../explain/marks/source-lines.ts';
import {
  isSameLine,
  type Mark,
  type Recording,
  type SourceLine,
} from '../../../formats/recording/recording.ts';
import type { ClockedRun } from '../../clocked/run-clocked.ts';
import { sends } from './service-code.ts';

export type IsRaftCode = (line: Pick<SourceLine, 'file'>) => boolean;

/** Shrinking removes each stall that the harm does not need. */
function stallInRaft(
  { events }: Recording,
  { performed }: Pick<ClockedRun, 'performed'>,
  isRaftCode: IsRaftCode,
): Mark | undefined {
  const stall = performed.flatMap(({ stalled }) => stalled).findLast(isRaftCode);
  if (stall === undefined) return undefined;
  const { node, file, line } = stall;
  const event = events.findLastIndex(
    (each) => each.node === node && each.lines.some((ran) => isSameLine(ran, stall)),
  );
  const reason = `${node} was held before this send, while its other goroutines went on`;
  return event < 0 ? undefined : { event, at: { file, line }, values: [], reason };
}

/** Prefers a request that shared the log, then a stall, and then, if `mayBeDelivery`, the last delivery to the service. */
export function markRaft(
  recording: Recording,
  run: Pick<ClockedRun, 'performed'>,
  isRaftCode: IsRaftCode,
  mayBeDelivery: boolean,
): Mark | undefined {
  const sources = recordedSources(recording.sources);
  const isDelivery = (at: SourceLine): boolean =>
    isRaftCode(at) && sends.test(codeAt(sources, at)) && /apply/i.test(codeAt(sources, at));
  const event = recording.events.findLastIndex(({ lines }) => lines.some(isDelivery));
  const at = mayBeDelivery ? recording.events[event]?.lines.find(isDelivery) : undefined;
  return (
    aliasedRequest(recording) ??
    stallInRaft(recording, run, isRaftCode) ??
    (at && { event, at: { file: at.file, line: at.line }, values: [] })
  );
}

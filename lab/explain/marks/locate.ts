/** Turns the replay of a failure into its recording and its source line. */
import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { SourceMap } from '../../formats/recording/source-map.ts';
import { buildRecording, markAtLine, withMark } from './build-recording.ts';
import type { SourceTrace } from '../../formats/recording/program-run.ts';
import { excerptOf, functionAt, sourcesOf } from './source-lines.ts';
import { chooseMark, type Symptom } from './recorded/choose-mark.ts';

export interface Located {
  readonly location: SourceLocation | undefined;
  readonly recording: Recording | undefined;
}

/** @param byNames finds the line in a node that does not report its statements: course code, or a compiled starter */
export function locate(
  { sources: files }: Pick<SourceMap, 'sources'>,
  { events }: Pick<SourceTrace, 'events'>,
  symptom: Symptom,
  byNames: () => SourceLocation | undefined,
): Located {
  const recording = buildRecording(files, events);
  if (recording.lines === 'unordered') {
    const location = byNames();
    const mark = markAtLine(recording, symptom.node, location?.helper ?? location);
    return { location, recording: mark && withMark(recording, mark) };
  }
  const sources = sourcesOf(files);
  const { mark, action = '' } = chooseMark(recording, sources, symptom) ?? {};
  const at = mark?.at;
  return {
    location: at && {
      ...at,
      function: functionAt(sources, at)?.name,
      action,
      excerpt: excerptOf(sources, at),
      leads: mark.leads?.map((lead) => ({ ...lead.at, function: functionAt(sources, lead.at)?.name })),
    },
    recording: withMark(recording, mark),
  };
}

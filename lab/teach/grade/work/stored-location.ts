import type { SourceLocation } from '../../../formats/source-location.ts';
import { describeLocation, excerptLines } from '../../../explain/story/source-story.ts';
import type { JobFinding } from './job-outcome.ts';

const excerptRadius = 2;
const lineLengthMax = 200;

/** Encodes a source line in the format of the journal. A suggestion is used only if there is no location. */
export function storedLocation(
  location: SourceLocation | undefined,
  suggestion?: SourceLocation,
): Pick<JobFinding, 'source' | 'excerpt' | 'isSourceSuggested'> {
  if (location === undefined)
    return suggestion === undefined ? {} : { ...storedLocation(suggestion), isSourceSuggested: true };
  const excerpt = excerptLines(location, excerptRadius).map((line) => line.slice(0, lineLengthMax));
  return { source: describeLocation(location), ...(excerpt.length > 0 && { excerpt }) };
}

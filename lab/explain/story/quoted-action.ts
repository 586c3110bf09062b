import type { SourceLocation } from '../../formats/source-location.ts';

/** Returns what the node did at the location, unless the headline quotes it. It names the cause of an exit too. */
export function actionUnlessQuoted({ action }: Pick<SourceLocation, 'action'>, headline: string): string[] {
  return headline.includes(action.replace(/^\S+ exited: /, '')) ? [] : [action];
}

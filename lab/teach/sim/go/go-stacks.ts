/** Reads Go's stack traces, and keeps the frames that are in the student's packages. */
import type { SourceMap } from '../../../formats/recording/source-map.ts';
import type { SourceStack, SourceLine } from '../../../formats/recording/program-run.ts';

/** Returns the stacks of all goroutines in the text. */
export function readStacks(text: string, { packagePath, files }: SourceMap): SourceStack[] {
  const linesIn = (frames = ''): SourceLine[] =>
    [...frames.matchAll(/^\t(.+\.go):(\d+)/gm)].flatMap(([, path, line]) =>
      files.flatMap((file) => (path === `${packagePath}/${file}` ? { file, line: Number(line) } : [])),
    );
  return text.split(/^(?=goroutine \d)/m).flatMap((stack) => {
    const [, id, state] = /^goroutine (\d+) [^[\n]*\[([^\],\n]+)/.exec(stack) ?? [];
    if (state === undefined) return [];
    const [calls, creator] = stack.split('\ncreated by ');
    return [{ goroutine: Number(id), state, frames: linesIn(calls), createdAt: linesIn(creator)[0] }];
  });
}

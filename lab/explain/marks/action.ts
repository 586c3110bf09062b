/** What a node did at one source line, and how that is reported. */
import type { SourceLocation } from '../../formats/source-location.ts';
import type { SourceStack, SourceLine } from '../../formats/recording/program-run.ts';
import { excerptOf, functionAt, nameOf, type Sources } from './source-lines.ts';

export interface SourceAction {
  readonly atNs: number;
  readonly at: SourceLine;
  /** A predicate whose subject is the node: "sent AppendEntries in term 2". */
  readonly did: string;
  readonly stack?: SourceStack | undefined;
  /** Set for the earlier action of which the failure is a consequence. */
  readonly isOrigin?: boolean;
  /** Set for a change that a restart lost: the time of that restart. */
  readonly lostAtNs?: number;
  /** Matches a line of the function that decided on the action, such as the one that counts the votes. */
  readonly decision?: RegExp | undefined;
}

export function actionAt(
  stack: SourceStack | undefined,
  atNs: number,
  did: string,
  decision?: RegExp,
): SourceAction[] {
  const at = stack?.frames[0];
  return at === undefined ? [] : [{ atNs, at, did, stack, decision }];
}

/** A function with no more lines than this only carries out what its caller has decided. */
const helperLinesMax = 4;
const helperName = /^(?:become|convert|change|switch|turn|transit|set|reset|step_?down|to_?[flc]|assert)/i;

/** If the action is inside a helper, such as `sendAppendEntries` or `becomeLeader`, the location is its call. */
export function locationOf(
  { at, did, stack, decision }: SourceAction,
  node: string,
  sources: Sources,
): SourceLocation {
  const frames = (stack?.frames ?? []).flatMap((frame) => {
    const declared = functionAt(sources, frame);
    return declared === undefined ? [] : { frame, ...declared };
  });
  const { frame = at } =
    frames.find(
      ({ name, code }) => !helperName.test(name) && code.some((text) => decision?.test(text) === true),
    ) ??
    frames.find(({ name, code }) => !helperName.test(name) && code.length > helperLinesMax) ??
    frames.at(-1) ??
    {};
  const inner = frame === at ? '' : ` (in ${functionAt(sources, at)?.name ?? 'a helper'}, at ${nameOf(at)})`;
  return {
    file: frame.file,
    line: frame.line,
    function: functionAt(sources, frame)?.name,
    action: `${node} ${did}${inner}`,
    ...(frame !== at && { helper: at }),
    excerpt: excerptOf(sources, frame),
  };
}

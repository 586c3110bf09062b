/** Finds the exception in what the node printed during a test case. */
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Row } from '../../results/report/failure-screen.ts';
import { exceptionRows, type NodeOutput } from '../../results/report/node-output.ts';
import { realNode } from '../harness/settings.ts';

/** A test result or a `NodeNotTestable`. */
export interface HasOutput {
  readonly output?: string | undefined;
  /** Set if the node exited. Its last exception is then the one that matters. */
  readonly isCrash?: boolean | undefined;
  readonly location?: SourceLocation | undefined;
}

function nodeOutputOf({ output = '', isCrash }: HasOutput): NodeOutput {
  return {
    logs: new Map([[realNode, output]]),
    ...(isCrash === true && { atExit: { node: realNode, output } }),
  };
}

function caseException(result: HasOutput): Row[] {
  return exceptionRows(nodeOutputOf(result));
}

/** Leaves out the message if the headline quotes it, and the position if the source line is shown anyway. */
export function exceptionUnlessQuoted(
  result: HasOutput,
  headline: string,
  shown: SourceLocation | undefined,
): Row[] {
  const [message, ...position] = caseException(result);
  if (message === undefined) return [];
  const isQuoted = headline.includes(message[1].replace(/ \(printed by [^)]*\)$/, ''));
  const isShown =
    shown !== undefined && position[0]?.[1].split(',')[0]?.endsWith(`${shown.file}:${shown.line}`) === true;
  return [...(isQuoted ? [] : [message]), ...(isShown ? [] : position)];
}

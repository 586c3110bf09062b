/** Finds the exception in what the node printed during a test case. */
import type { Row } from '../../results/report/failure-screen.ts';
import { exceptionRows, type NodeOutput } from '../../results/report/node-output.ts';
import type { SourceLocation } from '../../results/story/source-story.ts';
import { realNode } from '../harness/settings.ts';

/** A test result or a `NodeNotTestable`. */
export interface HasOutput {
  readonly output?: string | undefined;
  /** Set if the node exited. Its last exception is then the one that matters. */
  readonly isCrash?: boolean | undefined;
  readonly location?: SourceLocation | undefined;
}

export function nodeOutputOf({ output = '', isCrash }: HasOutput): NodeOutput {
  return {
    logs: new Map([[realNode, output]]),
    ...(isCrash === true && { atExit: { node: realNode, output } }),
  };
}

export function caseException(result: HasOutput): Row[] {
  return exceptionRows(nodeOutputOf(result));
}

/** Shows on a failure screen what the nodes printed: an exception, and the path of the whole output. */
import type { Judgement } from '../../check/verdict.ts';
import { findException, mostRelevant, type PrintedException } from '../../formats/history/find-exception.ts';
import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Frame } from '../../formats/history/stack-traces.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import { describeLocation } from '../../explain/story/source-story.ts';
import type { FailureScreen, Row } from './failure-screen.ts';
import { notInjected, type IsRelated } from './related-exceptions.ts';
import type { RunInfo } from './run-info.ts';

export interface NodeOutput {
  readonly logs: NodeLogs;
  /** The file or folder in which the logs are saved. */
  readonly path?: string | undefined;
  /** The last output of a node whose exit is the failure. Its exception takes precedence over those in `logs`. */
  readonly atExit?: { readonly node?: NodeId; readonly output: string } | undefined;
  /** Selects the exceptions in `logs` that may be quoted. By default, all may. */
  readonly isRelated?: IsRelated;
}

/** A longer path is shortened from the left, so that the file's name and the line stay on one row. */
const pathLengthMax = 50;

export function runOutput({ facts }: Judgement, { cluster, directory }: RunInfo): NodeOutput {
  const { logs = new Map<NodeId, string>() } = facts;
  // A simulated run has log files only if the nodes are a student's code.
  const path = cluster === 'sim' && logs.size === 0 ? undefined : `${directory}/nodes`;
  return { logs, path, isRelated: notInjected(facts) };
}

export function withNodeOutput(screen: FailureScreen, output: NodeOutput): FailureScreen {
  const exception = exceptionRows(output);
  return { ...screen, ...(exception.length > 0 && { exception }), outputPath: output.path };
}

/** Quotes the first exception of any node, with its file and line. Empty if no node printed one. */
export function exceptionRows(output: NodeOutput): Row[] {
  const { atExit } = output;
  const fatal = atExit && findException(atExit.output, 'last');
  const found = fatal === undefined ? firstOfAnyNode(output) : { ...fatal, node: atExit?.node };
  if (found === undefined) return [];
  const { message, frame, caller, node, seconds } = found;
  const when = seconds === undefined ? '' : ` at ${seconds.toFixed(3)} s`;
  const rows: Row[] = [
    ['exception', node === undefined ? message : `${message} (printed by ${node}${when})`],
  ];
  if (frame === undefined) return rows;
  rows.push(['at', describeFrame(frame)]);
  if (frame.source !== undefined) rows.push(['', frame.source]);
  return caller === undefined ? rows : [...rows, ['called from', describeFrame(caller)]];
}

function describeFrame(frame: Frame): string {
  return describeLocation({ ...frame, file: shortPath(frame.file) });
}

/** Returns the line of the exception or panic that ended a node, if its output has a stack trace. */
export function exitLocation(node: NodeId, output: string): SourceLocation | undefined {
  const { frame, message } = findException(output, 'last') ?? {};
  if (frame === undefined) return undefined;
  const { file, line } = frame;
  const name = frame.function
    ?.replace(/(?:\.(?:func)?\d+)+$/, '')
    .split('.')
    .at(-1);
  return {
    file: file.slice(file.lastIndexOf('/') + 1),
    line,
    function: name,
    action: `${node} exited: ${message}`,
    excerpt: [],
  };
}

function firstOfAnyNode({
  logs,
  isRelated,
}: NodeOutput): (PrintedException & { readonly node: NodeId }) | undefined {
  const found = [...logs].flatMap(([node, log]) => {
    const exception = findException(log, 'first', (each) => isRelated?.(node, each) !== false);
    return exception === undefined ? [] : [{ ...exception, node }];
  });
  return mostRelevant(found.toSorted((a, b) => (a.seconds ?? 0) - (b.seconds ?? 0)));
}

function shortPath(path: string): string {
  if (path.length <= pathLengthMax) return path;
  const slash = path.indexOf('/', path.length - pathLengthMax);
  return `…${path.slice(slash < 0 ? Math.max(0, path.lastIndexOf('/')) : slash)}`;
}

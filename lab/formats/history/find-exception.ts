/**
 * Finds an exception or a panic in what a node printed. A node may print anything, and a correct node may log
 * errors, so the result is only shown. It never affects a verdict.
 */
import { redact } from '../../support/secrets.ts';
import { traceFormats, type Frame, type TraceFormat } from './stack-traces.ts';
import { withoutColours } from '../../support/without-colours.ts';

export interface PrintedException {
  /** The exception's text, such as "KeyError: 'term'". */
  readonly message: string;
  /** The line that failed, in the node or in a dependency: not in the runtime, a logger or an assertion function. */
  readonly frame: Frame | undefined;
  /** The innermost frame in the node's own code, or else the innermost frame. */
  readonly ownFrame: Frame | undefined;
  /** If `frame` is in a dependency: the node's own line that called it. */
  readonly caller: Frame | undefined;
  /** When the exception was printed, if the log has timestamps. */
  readonly seconds: number | undefined;
  /** True for an error that usually has its cause elsewhere, such as a peer that closed its connection. */
  readonly isSecondary: boolean;
}

/** Of a longer log, only both ends are searched. */
const charactersMax = 8 * 2 ** 20;
/** These limits bound the time that the patterns take. */
const lineLengthMax = 500;
const tracesMax = 500;
const linesBefore = 12;
const traceLinesMax = 400;

const timestamp = /^ *(\d+\.\d{3}) s {2}/;
const anyAnchor = new RegExp(
  traceFormats.map(({ anchor }) => anchor.source.replaceAll(/\?<\w+>/g, '?:')).join('|'),
);
const secondary =
  /broken ?pipe|connection ?(?:reset|refused|aborted)|ConnectException|RemoteDisconnected|\bE(?:PIPE|CONNRESET|CONNREFUSED)\b|socket hang up|PoisonError|KeyboardInterrupt/i;
/** Matches the functions of loggers and assertions, which fail on behalf of their callers. */
const reporter =
  /(?:^|\.)(?:d?panic|fatal|assert)(?:f|w|ln|now|true)?$|\/(?:zap|logrus|zerolog|[gk]log)[./]|\.(?:Preconditions|Requires|Validate)\./i;

/**
 * Returns the first exception in a log, because it often causes the later ones. Network errors are returned
 * only if there is nothing else: the lab's faults cause them in correct nodes too.
 * @param log a node's output, with or without timestamps
 * @param which `last` finds the exception that ended a node
 * @param isRelated selects the exceptions that count
 */
export function findException(
  log: string,
  which: 'first' | 'last' = 'first',
  isRelated: (exception: PrintedException) => boolean = () => true,
): PrintedException | undefined {
  const all = exceptionsIn(log).filter(isRelated);
  return mostRelevant(which === 'first' ? all.take(tracesMax).toArray() : all.toArray().toReversed());
}

/** Returns the first exception that is not secondary, or else the first. */
export function mostRelevant<Found extends PrintedException>(found: readonly Found[]): Found | undefined {
  return found.find(({ isSecondary }) => !isSecondary) ?? found[0];
}

function* exceptionsIn(log: string): Generator<PrintedException> {
  const half = charactersMax / 2;
  const stamped = (log.length > charactersMax ? `${log.slice(0, half)}\n${log.slice(-half)}` : log).split(
    '\n',
  );
  const lines = stamped.map((line) =>
    withoutColours(line.slice(0, lineLengthMax).replace(timestamp, '')).trimEnd(),
  );
  for (let at = 0; at < lines.length; at += 1) {
    const line = lines[at] ?? '';
    const format = anyAnchor.test(line) ? traceFormats.find(({ anchor }) => anchor.test(line)) : undefined;
    const trace = format?.parse(
      lines.slice(at, at + traceLinesMax),
      lines.slice(Math.max(0, at - linesBefore), at),
    );
    if (format === undefined || trace === undefined) continue;
    const { message, frames, length } = trace;
    const seconds = timestamp.exec(stamped[at] ?? '')?.[1];
    yield {
      message: redact(message),
      ...selectFrames(frames, format),
      seconds: seconds === undefined ? undefined : Number(seconds),
      isSecondary: secondary.test(message),
    };
    at += length - 1;
  }
}

function selectFrames(
  frames: readonly Frame[],
  { isRuntime, isDependency }: TraceFormat,
): Pick<PrintedException, 'frame' | 'ownFrame' | 'caller'> {
  const isOwn = (frame: Frame): boolean => isDependency?.(frame) !== true;
  const program = frames.filter((frame) => isRuntime?.(frame) !== true);
  const [frame = program[0] ?? frames[0], ...callers] = program.filter(
    (each) => !reporter.test(each.function ?? ''),
  );
  return {
    frame,
    ownFrame: program.find(isOwn) ?? frames[0],
    caller:
      frame === undefined || isOwn(frame)
        ? undefined
        : callers.find((each) => isOwn(each) && each.function?.startsWith('created by ') !== true),
  };
}

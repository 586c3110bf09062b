/** Follows the statements of one event: which conditions led to a line, and which kept the node from one. */
import type { ExecutedLine } from '../../../formats/recording/recording.ts';
import type { Code } from './code.ts';

export type PositionedLine = ExecutedLine & { readonly position: number };
type Lines = readonly ExecutedLine[];

const framesMax = 4;
const leaves = /\b(?:return|continue|break)\b/;

export function lineAt(lines: Lines, position: number | undefined): PositionedLine | undefined {
  const line = lines[position ?? -1];
  return line && { ...line, position: position ?? 0 };
}

/** Returns the lines before this one in the same call of its function, the latest first, and the line of that call. */
export function frameOf(
  lines: Lines,
  { position, depth }: PositionedLine,
): { earlier: PositionedLine[]; caller: PositionedLine | undefined } {
  const earlier: PositionedLine[] = [];
  let line = lineAt(lines, position - 1);
  for (; line !== undefined && line.depth >= depth; line = lineAt(lines, line.position - 1))
    if (line.depth === depth) earlier.push(line);
  return { earlier, caller: line };
}

/** Returns a line and its nearest callers. */
export function stackOf(lines: Lines, line: PositionedLine): PositionedLine[] {
  const stack = [line];
  for (
    let at: PositionedLine | undefined = line;
    stack.length < framesMax && (at = frameOf(lines, at).caller);
  )
    stack.push(at);
  return stack;
}

function hasElse(code: Code, condition: ExecutedLine): boolean {
  const line = code.blockEnd(condition) + 1;
  return /^(?:\}\s)?el(?:se|if)\b/.test(code.between({ ...condition, line }, line + 1));
}

/** Returns the conditions in a line's own function without which it would not have run, the latest first. */
export function conditionsOf(code: Code, lines: Lines, line: PositionedLine): PositionedLine[] {
  return frameOf(lines, line).earlier.filter((each) => {
    if (each.held === undefined || each.line > line.line) return false;
    const end = code.blockEnd(each);
    if (each.held) return line.line <= end;
    const isInElse = hasElse(code, each) && line.line <= code.blockEnd({ ...each, line: end + 1 });
    return isInElse || leaves.test(code.between(each, end));
  });
}

/** Returns the lines of the functions that a line called. */
export function linesBelow(lines: Lines, { position, depth }: PositionedLine): PositionedLine[] {
  const below: PositionedLine[] = [];
  for (let line; (line = lineAt(lines, position + 1 + below.length)) && line.depth > depth;) below.push(line);
  return below;
}

/** Leaves the functions that only carried out what their caller had decided. */
export function decidingLine(code: Code, lines: Lines, action: PositionedLine): PositionedLine {
  // A loop only repeats what was decided.
  const decides = (each: PositionedLine): boolean =>
    conditionsOf(code, lines, each).some((at) => !/^(?:while|for)\b/.test(code.statement(at)));
  let line = action;
  for (let caller; !decides(line) && (caller = frameOf(lines, line).caller);) line = caller;
  return line;
}

/** Whether a line only helps to compute a value for its caller, as that of a getter does. */
export function isInAccessor(code: Code, lines: Lines, line: PositionedLine): boolean {
  const { caller } = frameOf(lines, line);
  if (caller === undefined || handlerEnd(lines)?.depth === line.depth) return false;
  const text = code.statement(caller);
  return (
    caller.held !== undefined || !code.isOwnCall(caller) || !text.includes(`${code.functionName(line)}(`)
  );
}

/** If a condition has left its outcome to a predicate without arguments, returns the last line of that. */
export function predicateOf(
  code: Code,
  lines: Lines,
  condition: PositionedLine | undefined,
): PositionedLine | undefined {
  if (
    condition?.held === undefined ||
    !/(?:\(|!|&& |\|\| |(?:if|not|and|or) )(?:this|self)\.#?\w+(?:\(\))?\)?$/.test(code.condition(condition))
  )
    return undefined;
  const result = linesBelow(lines, condition).findLast(({ depth }) => depth === condition.depth + 1);
  return result && /&&|\|\||[=<>]=|\b(?:and|or|true|false)\b/i.test(code.statement(result))
    ? result
    : undefined;
}

/**
 * Finds the condition whose other branch leads most directly to code that matches.
 * @param from the position of the first line that may lead there only through a call
 */
export function blockingCondition(
  code: Code,
  lines: Lines,
  wanted: RegExp,
  from: number,
): PositionedLine | undefined {
  const outcomes = new Set(lines.map(({ line, held }) => `${line} ${held}`));
  const ran = new Set(lines.map((line) => code.functionName(line)));
  const conditions = lines.flatMap((line, position) => {
    // A condition that went both ways has blocked nothing.
    if (line.held === undefined || outcomes.has(`${line.line} ${!line.held}`)) return [];
    const end = code.blockEnd(line);
    if (!line.held) return { ...line, position, skipped: code.between(line, end) };
    if (!leaves.test(code.between(line, end)) && !hasElse(code, line)) return [];
    const next = lines.find(
      ({ depth, line: number }, at) =>
        at > position && (depth < line.depth || (depth === line.depth && number > end)),
    );
    const last = next?.depth === line.depth ? next.line - 1 : code.functionEnd(line);
    return { ...line, position, skipped: code.between({ ...line, line: end + 1 }, last) };
  });
  return [0, 1, 2].flatMap(
    (depth) =>
      conditions.findLast(
        ({ skipped, position }) =>
          (depth === 0 || position >= from) && wanted.test(code.withCallees(skipped, depth, ran)),
      ) ?? [],
  )[0];
}

/** Returns the last line of the last method that was called for its effects, and ended after a position. */
export function deadEnd(code: Code, lines: Lines, from: number): PositionedLine | undefined {
  return lines
    .map((line, position) => ({ ...line, position }))
    .filter((line) => line.held === undefined && code.isOwnCall(line))
    .flatMap((call) => linesBelow(lines, call).findLast(({ depth }) => depth === call.depth + 1) ?? [])
    .findLast(({ position }) => position >= from);
}

/** Returns the last line of the method that the plumbing called. A callback that only passes its arguments on is skipped. */
export function handlerEnd(lines: Lines): PositionedLine | undefined {
  const depth =
    lines.filter((line) => line.depth === 0).length === 1 && lines[0]?.held === undefined && lines.length > 1
      ? 1
      : 0;
  return lineAt(
    lines,
    lines.findLastIndex((line) => line.depth === depth),
  );
}

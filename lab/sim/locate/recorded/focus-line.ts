/** Finds the line of a suspect turn at which the node went wrong, or stopped short. */
import {
  blockingCondition,
  conditionsOf,
  deadEnd,
  decidingLine,
  handlerEnd,
  isInAccessor,
  lineAt,
  predicateOf,
  type Line,
} from './branches.ts';
import { anyChange, changeOf, membersIn, type Code } from './code.ts';
import { calls, writeTo, type Suspect, type Turn } from './turns.ts';

export function focusLine({ turn, focus }: Suspect, code: Code): Line | undefined {
  const line =
    'lacks' in focus
      ? lacking(turn, code, focus.lacks)
      : 'decided' in focus
        ? decision(turn, code, focus.decided)
        : lineAt(turn.lines, focus.computed);
  return line ?? handlerEnd(turn.lines);
}

function decision({ lines }: Turn, code: Code, position: number | undefined): Line | undefined {
  const action = lineAt(lines, position);
  const line = action && decidingLine(code, lines, action);
  return line && (predicateOf(code, lines, conditionsOf(code, lines, line)[0]) ?? line);
}

function lacking(turn: Turn, code: Code, lacks: string | readonly string[] | RegExp): Line | undefined {
  const names = lacks instanceof RegExp ? [] : typeof lacks === 'string' ? code.behindStatus(lacks) : lacks;
  const wanted = lacks instanceof RegExp ? lacks : changeOf(names);
  const lines = turn.lines.map((line, position) => ({ ...line, position }));
  const statements = lines.filter(({ held }) => held === undefined);
  // A start gives every field a first value, which says nothing about its recovery.
  if (turn.input.kind === 'start')
    return blockingCondition(code, lines, wanted, 0) ?? lines.findLast(({ held }) => held !== undefined);
  const write = writeTo(turn, names);
  // A new term clears the leader, before the node should learn the next one.
  const written = lineAt(lines, write?.value === null ? undefined : write?.position);
  if (written !== undefined) return decidingLine(code, lines, written);
  const inVain = statements.findLast((line) => wanted.test(code.statement(line)));
  const assignments = statements.filter((line) => anyChange.test(code.statement(line)));
  const condition = blockingCondition(code, lines, wanted, assignments.at(-1)?.position ?? 0);
  // The missing assignment belongs under a condition that read the field, or has a misspelled name.
  const reader = lines.findLast(
    (line) =>
      (assignments.includes(line) || (line.held === true && !isInAccessor(code, lines, line))) &&
      membersIn(code.condition(line)).some((name) => names.includes(name)),
  );
  const isTick = turn.input.kind === 'timer';
  // Progress is passed on from call to call. The role, the leader and the timer change together.
  const isProgress =
    typeof lacks === 'string' ? lacks.endsWith('Index') : lacks === calls.send || lacks === calls.respond;
  const stop = isProgress
    ? deadEnd(code, lines, assignments.at(-1)?.position ?? (isTick ? 0 : Infinity))
    : lacks === 'term'
      ? undefined
      : amongMost(assignments, code);
  return (
    inVain ??
    predicateOf(code, lines, condition) ??
    condition ??
    (isTick ? (stop ?? reader) : (reader ?? stop))
  );
}

/** A missing assignment usually belongs beside others. Returns the last of them in the function that has the most. */
function amongMost(assignments: readonly Line[], code: Code): Line | undefined {
  const count = (same: readonly Line[]): number => new Set(same.map(({ line }) => line)).size;
  const byFunction = Map.groupBy(assignments, (line) => code.functionName(line));
  return [...byFunction.values()]
    .toSorted((a, b) => count(a) - count(b))
    .at(-1)
    ?.at(-1);
}

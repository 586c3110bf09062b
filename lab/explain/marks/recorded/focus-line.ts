/** Finds the line of a suspect transition at which the node went wrong, or stopped short. */
import {
  blockingCondition,
  conditionsOf,
  deadEnd,
  decidingLine,
  handlerEnd,
  isInAccessor,
  lineAt,
  predicateOf,
  type PositionedLine,
} from './branches.ts';
import { anyChange, changeOf, membersIn, type Code } from './code.ts';
import { calls, writeTo, type Suspect, type RecordedTransition } from './transitions.ts';

/** A value of `GET /status`, the names of fields, or a call. */
type Lack = Extract<Suspect['focus'], { lacks: unknown }>['lacks'];

export function focusLine({ transition, focus }: Suspect, code: Code): PositionedLine | undefined {
  const line =
    'lacks' in focus
      ? lacking(transition, code, focus.lacks)
      : 'decided' in focus
        ? decision(transition, code, focus.decided)
        : lineAt(transition.lines, focus.computed);
  return line ?? handlerEnd(transition.lines);
}

function decision(
  { lines }: RecordedTransition,
  code: Code,
  position: number | undefined,
): PositionedLine | undefined {
  const action = lineAt(lines, position);
  const line = action && decidingLine(code, lines, action);
  return line && (predicateOf(code, lines, conditionsOf(code, lines, line)[0]) ?? line);
}

function lacking(transition: RecordedTransition, code: Code, lacks: Lack): PositionedLine | undefined {
  const names = lacks instanceof RegExp ? [] : typeof lacks === 'string' ? code.behindStatus(lacks) : lacks;
  const wanted = lacks instanceof RegExp ? lacks : changeOf(names);
  const lines = transition.lines.map((line, position) => ({ ...line, position }));
  // A start gives every field a first value, which says nothing about its recovery.
  if (transition.input.kind === 'start')
    return blockingCondition(code, lines, wanted, 0) ?? lines.findLast(({ held }) => held !== undefined);
  const write = writeTo(transition, names);
  // A new term clears the leader, before the node should learn the next one.
  const written = lineAt(lines, write?.value === null ? undefined : write?.position);
  // If the log has changed but has the wrong length, the decision to change it was right.
  if (written !== undefined) return lacks === 'lastLogIndex' ? written : decidingLine(code, lines, written);
  // A callback that only passes a response on shares its line with the `send` of the request.
  const top = handlerEnd(lines)?.depth ?? 0;
  const statements = lines.filter(({ held, depth }) => held === undefined && depth >= top);
  const inVain = statements.findLast((line) => wanted.test(code.statement(line)));
  if (inVain !== undefined) return inVain;
  const assignments = statements.filter((line) => anyChange.test(code.statement(line)));
  const condition = blockingCondition(code, lines, wanted, assignments.at(-1)?.position ?? 0);
  if (condition !== undefined) return predicateOf(code, lines, condition) ?? condition;
  const ran = { lines, assignments, isTick: transition.input.kind === 'timer' };
  const byOmission = placeOfOmission(code, ran, omissionOf(lacks));
  const byReader = lastReader(code, ran, names);
  return ran.isTick ? (byOmission ?? byReader) : (byReader ?? byOmission);
}

interface Ran {
  readonly lines: readonly PositionedLine[];
  readonly assignments: readonly PositionedLine[];
  /** Whether a timer, and not a message or a client, started the transition. */
  readonly isTick: boolean;
}

/** The missing assignment belongs under a condition that read the field, or has a misspelled name. */
function lastReader(
  code: Code,
  { lines, assignments }: Ran,
  names: readonly string[],
): PositionedLine | undefined {
  return lines.findLast(
    (line) =>
      (assignments.includes(line) || (line.held === true && !isInAccessor(code, lines, line))) &&
      membersIn(code.condition(line)).some((name) => names.includes(name)),
  );
}

/**
 * What a transition has left undone:
 * - `progress`: advancing an index, sending a message, or responding to a client.
 * - `term`: adopting a term.
 * - `fields`: assigning one of the node's own fields.
 * - `role`: anything else, such as changing the role, noting the leader, or resetting the timer.
 */
type Omission = 'progress' | 'term' | 'fields' | 'role';

function omissionOf(lacks: Lack): Omission {
  if (lacks instanceof RegExp) return lacks === calls.send || lacks === calls.respond ? 'progress' : 'role';
  if (typeof lacks !== 'string') return 'fields';
  if (lacks.endsWith('Index')) return 'progress';
  return lacks === 'term' ? 'term' : 'role';
}

/** Returns the line next to which the missing statement most likely belongs. */
function placeOfOmission(code: Code, ran: Ran, omission: Omission): PositionedLine | undefined {
  switch (omission) {
    case 'progress':
      return endOfProgress(code, ran);
    case 'role':
      return besideRoleChange(code, ran);
    case 'fields':
      return amongMost(ran.assignments, code);
    case 'term':
      return undefined;
  }
}

/**
 * One function hands progress to the next: an acknowledgement leads to a commit, and that to a response. The chain has
 * broken at the dead end after the last assignment. A tick need not assign anything first, so all its lines count then.
 */
function endOfProgress(code: Code, { lines, assignments, isTick }: Ran): PositionedLine | undefined {
  const withoutAssignment = isTick ? 0 : Infinity;
  return deadEnd(code, lines, assignments.at(-1)?.position ?? withoutAssignment);
}

/** A node changes its role, its leader and its timer in one place, so a missing one belongs beside the others. */
function besideRoleChange(code: Code, { assignments }: Ran): PositionedLine | undefined {
  const roleChange = changeOf(code.behindStatus('role', 'leader'));
  const ofRole = assignments.filter((line) => roleChange.test(code.statement(line)));
  return amongMost(ofRole.length > 0 ? ofRole : assignments, code);
}

/** A missing assignment usually belongs beside others. Returns the last of them in the function that has the most. */
function amongMost(assignments: readonly PositionedLine[], code: Code): PositionedLine | undefined {
  const count = (same: readonly PositionedLine[]): number => new Set(same.map(({ line }) => line)).size;
  const byFunction = Map.groupBy(assignments, (line) => code.functionName(line));
  return [...byFunction.values()]
    .toSorted((a, b) => count(a) - count(b))
    .at(-1)
    ?.at(-1);
}

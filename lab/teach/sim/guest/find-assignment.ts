/**
 * A compiled guest cannot watch each line, and reports only between which two stacks a variable changed. This looks
 * for the assignment in the code between them. It only chooses the line to show, and never decides a verdict.
 */
import type { GuestEvent } from './protocol.ts';
import type { SourceLine } from '../../../formats/recording/program-run.ts';
import {
  codeAt,
  declarationOf,
  functionAt,
  nameOf,
  type Sources,
} from '../../../explain/marks/source-lines.ts';

/** The innermost frame comes first. */
type Frames = readonly SourceLine[];

export interface NoticedChange {
  readonly variable: string;
  readonly value: string;
  /** Empty for the start of the event. */
  readonly since: Frames;
  /** Empty for the end of the event. */
  readonly until: Frames;
}

/** Matches an assignment to the field, also as one of several in Go, and a call that changes a list. */
function assignmentTo(name: string): RegExp {
  const field = String.raw`(?:\w+\.)?${name}`;
  const change = String.raw`(?:, [\w.]+)* [+-]?= |\+\+|--|\.(?:add|remove|push|pop|extend|truncate|drain|clear|subList.*clear)`;
  return new RegExp(String.raw`(?:^|^(?:[\w.]+, )+|\) |\{ )${field}(?:${change})`, 'i');
}

const assignments: Readonly<Partial<Record<string, RegExp>>> = {
  term: assignmentTo('current_?term'),
  vote: assignmentTo('voted_?for'),
  role: assignmentTo('role'),
  commit: assignmentTo('commit_?index'),
  snapshot: assignmentTo('snapshot'),
  log: assignmentTo('log'),
};

/** Returns the stack of the assignment that is the fewest calls away, or else the nearest stack that is known. */
export function findAssignment(sources: Sources, event: GuestEvent, change: NoticedChange): Frames {
  const { since, until } = change;
  const handler = since.length + until.length === 0 ? handlerOf(sources, event) : undefined;
  const called = new Set<string>();
  let stacks = handler === undefined ? stacksBetween(sources, since, until) : bodyOf(sources, [handler]);
  while (stacks.length > 0) {
    const found = stacks.findLast(([at]) => at !== undefined && assigns(codeAt(sources, at), change));
    if (found !== undefined) return found;
    stacks = stacks.flatMap((stack) =>
      namesCalledAt(sources, stack).flatMap((name) => {
        const callee = called.has(name) ? undefined : declarationOf(sources, new RegExp(`^${name}$`));
        called.add(name);
        return callee === undefined ? [] : bodyOf(sources, [callee, ...stack]);
      }),
    );
  }
  return [until, since].find(({ length }) => length > 0) ?? (handler === undefined ? [] : [handler]);
}

function assigns(code: string, { variable, value }: NoticedChange): boolean {
  if (assignments[variable]?.test(code) !== true) return false;
  if (variable === 'vote') return /""|\b(?:null|None)\b/.test(code) === (value === '' || value === 'null');
  const role =
    variable === 'role' ? /= (?:Role\W+)?(follower|candidate|leader)\b/i.exec(code)?.[1] : undefined;
  return role === undefined || role.toLowerCase() === value.toLowerCase();
}

function namesCalledAt(sources: Sources, [at]: Frames): string[] {
  return at === undefined ? [] : (codeAt(sources, at).match(/\w+(?=\()/g) ?? []);
}

/** Finds the method of a starter that gets an event, if it has the name that the tutorial gives it. */
function handlerOf(sources: Sources, { event, message }: GuestEvent): SourceLine | undefined {
  const fields = (message ?? {}) as Readonly<Record<string, unknown>>;
  const topic = 'voteGranted' in fields ? 'Vote' : 'success' in fields ? 'Append' : 'Snapshot';
  const names: Readonly<Partial<Record<string, string>>> = {
    tick: 'tick',
    snapshot: 'takeSnapshot',
    request: `on${String(fields.type)}`,
    response: `on${topic}Response`,
  };
  const name = (names[event] ?? `on_?${event}`).replaceAll(/(?=[A-Z])/g, '_?');
  return declarationOf(sources, new RegExp(`^${name}$`, 'i'));
}

/** Returns a stack for each line that may have run between two stacks, in the order of the code. */
function stacksBetween(sources: Sources, since: Frames, until: Frames): Frames[] {
  const tails = (frames: Frames): Frames[] => frames.map((_, at) => frames.slice(at));
  const key = (frames: Frames): string => frames.map(nameOf).join();
  const lineOf = (frames: Frames | undefined): number => frames?.[0]?.line ?? 0;
  const without = (frames: Frames, other: Frames): Frames[] =>
    tails(frames).filter((tail) => key(tail) !== key(other.slice(-tail.length)));
  // The calls that have returned, and those that have begun. The outermost of both are in the same function.
  const [left, entered] = [without(since, until), without(until, since)];
  const [from, to] = [lineOf(left.at(-1)), lineOf(entered.at(-1))];
  const rest = (tail: Frames): Frames[] => bodyOf(sources, tail).filter((at) => lineOf(at) > lineOf(tail));
  const start = (tail: Frames): Frames[] => bodyOf(sources, tail).filter((at) => lineOf(at) < lineOf(tail));
  const outermost = entered.at(-1);
  if (outermost === undefined || from >= to)
    return [...left.flatMap(rest), ...entered.toReversed().flatMap(start)];
  return [
    ...left.slice(0, -1).flatMap(rest),
    ...start(outermost).filter((at) => lineOf(at) > from),
    ...entered.slice(0, -1).toReversed().flatMap(start),
  ];
}

/** Returns a stack for each line of the innermost frame's function. */
function bodyOf(sources: Sources, [at, ...callers]: Frames): Frames[] {
  const declared = at && functionAt(sources, at);
  if (at === undefined || declared === undefined) return [];
  const { firstLine, lastLine } = declared;
  return Array.from({ length: lastLine - firstLine + 1 }, (_, offset) => [
    { file: at.file, line: firstLine + offset },
    ...callers,
  ]);
}

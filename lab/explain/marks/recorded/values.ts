/** Finds the fields on which a line depended. */
import type { PastWrite } from '../../../formats/recording/fields.ts';
import type { ExecutedLine, FieldPath } from '../../../formats/recording/recording.ts';
import { conditionsOf, frameOf, linesBelow, type PositionedLine } from './branches.ts';
import { membersIn, type Code } from './code.ts';

const localName = /(?<![.\w$])[a-z_$][\w$]*/gi;
const assignment = /^(?:const |let |for \(?(?:const )?)?([\w$, {}[\]]+?) (?:[&|?+-]*=|of|in) /;

export const textOf = (code: Code, line: PositionedLine): string =>
  line.held === undefined ? code.statement(line) : code.condition(line);

/** Returns a line, and those in its function that led to it or computed its local variables, the latest first. */
export function sliceOf(code: Code, lines: readonly ExecutedLine[], line: PositionedLine): PositionedLine[] {
  const conditions = new Set(conditionsOf(code, lines, line).map(({ position }) => position));
  const [slice, used] = [[line], new Set(textOf(code, line).match(localName))];
  for (const each of frameOf(lines, line).earlier) {
    const [, targets = ''] = assignment.exec(textOf(code, each)) ?? [];
    if (!conditions.has(each.position) && targets.match(localName)?.some((name) => used.has(name)) !== true)
      continue;
    slice.push(each);
    for (const name of textOf(code, each).match(localName) ?? []) used.add(name);
  }
  return slice;
}

/** Returns the names of the fields that a line read: by itself, and through its calls, local variables and conditions. */
export function namesBehind(code: Code, lines: readonly ExecutedLine[], line: PositionedLine): string[] {
  // A call whose result is not used reads nothing for this line.
  const calls = (each: PositionedLine): PositionedLine[] =>
    /^(?:this|self)\.#?\w+\(/.test(textOf(code, each)) ? [] : linesBelow(lines, each);
  return membersIn(
    sliceOf(code, lines, line)
      .flatMap((each) => [each, ...calls(each)])
      .map((each) => textOf(code, each))
      .join('\n'),
  );
}

/** Returns the last write of each named value, the latest first. A name is a field, or a key in a field that is named too. */
export function writesNamed(names: readonly string[], writes: readonly PastWrite[]): PastWrite[] {
  // Python adds the name of the class to a private field.
  const plain = (key = ''): string => key.replace(/^_[A-Z]\w*?(?=__)/, '');
  const isRead = ({ path }: PastWrite): boolean =>
    names.includes(plain(path[0])) && (path.length < 3 || names.includes(plain(path.at(-1))));
  const byValue = Map.groupBy(writes.filter(isRead).toReversed(), ({ path }) =>
    path.filter((key) => names.includes(plain(key))).join(),
  );
  return [...byValue.values()].flatMap((same) => same.slice(0, 1));
}

/** Returns the value that a write has changed. A removal changes its container. */
export function pathOf({ path, value }: PastWrite): FieldPath {
  return value === undefined ? path.slice(0, -1) : path;
}

/** Finds what a student's Raft puts into a field that it has added to `ApplyMsg`, and writes that for the lab's Raft. */
import { type Field, listAt, uses } from './go-members.ts';
import { type StudentRaft, missing } from './student-raft.ts';

const entryTerm = 'rf.termAt(rf.lastApplied)';

/** A field that the student's Raft leaves empty in a kind of message stays empty. */
export function fieldStatements(
  raft: StudentRaft,
  name: string,
  fields: readonly Field[],
): Partial<Record<'onCommand' | 'onSnapshot', string>> {
  const isShared = raft.declarations.some(
    (code) =>
      /^type\s+(?!ApplyMsg\b)/.test(code) && new RegExp(String.raw`^[\w\s,]*\b${name}\b`, 'm').test(code),
  );
  const values = raft.declarations.flatMap((code) => valuesIn(code, name, fields, isShared));
  const meanings = new Set(
    values.filter(({ hasCommand }) => hasCommand).map(({ value, code }) => meaningOf(raft, value, code)),
  );
  const [meaning] = meanings;
  const unknown = missing(`ApplyMsg.${name}`);
  return {
    ...(meanings.size > 0 && {
      onCommand: meanings.size === 1 && meaning !== undefined ? `message.${name} = ${meaning}` : unknown,
    }),
    ...(values.some(({ hasCommand }) => !hasCommand) && { onSnapshot: unknown }),
  };
}

/**
 * Returns the values that a declaration gives to a field of `ApplyMsg`, and whether each message may hold a command.
 * @param isShared whether another struct has a field of this name
 */
function valuesIn(code: string, name: string, fields: readonly Field[], isShared: boolean) {
  const literals = [...code.matchAll(/\bApplyMsg\s*\{/g)].flatMap(({ 0: head, index }) => {
    const pairs = new Map(
      listAt(code, index + head.length).map((element, at) => {
        const [, key = fields[at]?.name, value = element] = /^(\w+)\s*:\s*([^]*)/.exec(element) ?? [];
        return [key, value];
      }),
    );
    const value = pairs.get(name);
    const isValid = pairs.get('CommandValid') ?? (uses(code, 'CommandValid') ? 'true' : 'false');
    return value === undefined ? [] : { value, code, hasCommand: isValid !== 'false' };
  });
  const isMessage = (variable: string): boolean =>
    !isShared || new RegExp(String.raw`\b${variable}\b[\s:=&*]+(?:new\()?(?:\w+\.)?ApplyMsg\b`).test(code);
  const hasCommand = /\bCommandValid\b(?!\s*[:=]\s*false)/.test(code) || !/snapshot/i.test(code);
  // In an assignment to several variables, the value is the whole list, which has no meaning.
  const assignments = code.matchAll(
    new RegExp(String.raw`(\w*)\]?\.${name}\b[\w\t ,.]*?=(?!=)([^;\n]*)`, 'g'),
  );
  return [
    ...literals,
    ...[...assignments].flatMap(([, variable = '', value = '']) =>
      isMessage(variable) ? { value: value.trim(), code, hasCommand } : [],
    ),
  ];
}

/** @param code the declaration in which the value is computed */
function meaningOf(raft: StudentRaft, value: string, code: string): string | undefined {
  if (/^(?:true|false)$/.test(value)) return value;
  if (/^\w+$/.test(value)) {
    const [only, ...others] = code.matchAll(
      new RegExp(String.raw`(?<![\w.]|,\s*)${value}\s*:?=(?!=)([^;\n]*)`, 'g'),
    );
    return only?.[1] === undefined || others.length > 0 ? undefined : meaningOf(raft, only[1].trim(), '');
  }
  // The term of an element, of a variable, or of what a method finds at an index.
  if (
    /^(?:(?!rf\.|args\.|reply\.)\w+|[\w.]+(?:\[.+\]|\(.+\)))\.Term$|^rf\.[\w.]*term\w*\([^,]+\)$/i.test(value)
  )
    return entryTerm;
  const translated = raft.translate(value);
  const hasVariable = /(?<![\w.])(?!rf\b|leader\b)[A-Z_a-z]/.test(translated ?? '');
  return hasVariable ? undefined : translated;
}

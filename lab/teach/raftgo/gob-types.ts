/**
 * Finds the types that a package registers with gob. In the course's one process, a type stays registered for restarted
 * servers and for the clerks. In the lab each has a new process, which therefore registers them all when it starts.
 */
import { basename } from 'node:path';
import { declarationsOf, importsOf, namesDeclaredIn } from './go-source.ts';
import { endsOperand, parseGo, type Statement, type Token } from './go-statements.ts';

/** The predeclared identifiers that a sample value can have. */
const predeclared =
  /^(?:any|bool|byte|complex(?:64|128)|error|false|float(?:32|64)|u?int(?:8|16|32|64)?|make|new|nil|rune|string|true|uintptr|_)$/;

/** Returns each file's statements that register types, in a form that can run in `init`. */
export function registrationsIn(files: readonly string[]): string[][] {
  const declarations = files.flatMap((text) => declarationsOf(text).map(({ code }) => ({ code, text })));
  const functionOf = (code: string): string[] => /^func\s+(\w+)/.exec(code)?.slice(1) ?? [];
  const functions = declarations.flatMap(({ code }) => functionOf(code));
  // A function of the student's could have side effects, unless it only passes its parameters on to gob.
  const wrappers = declarations
    .filter(({ code, text }) => {
      const simple = statementsOf(`package p\n${code}`).filter(({ body }) => body === undefined);
      const hasParameters = /^func\s+\w+\(\s*\w/.test(code);
      return hasParameters && simple.length > 0 && simple.every((each) => registers(each, text, []));
    })
    .flatMap(({ code }) => functionOf(code));
  const shared = files.flatMap(namesDeclaredIn).filter((name) => !functions.includes(name));
  return files.map((text) => {
    const known = new Set([...shared, ...wrappers, ...importsOf(text).flatMap(namesOfImport)]);
    return declarationsOf(text).flatMap(({ code }) => {
      const source = `package p\n${code}`;
      const statements = statementsOf(source);
      return statements
        .filter((each) => registers(each, text, wrappers))
        .flatMap((each) => withDefinitions(each, statements, source, known) ?? []);
    });
  });
}

function statementsOf(source: string): Statement[] {
  return parseGo(source)
    .lists.flat()
    .toSorted((a, b) => a.start - b.start);
}

/** The package in the course's folder raft1 is named raft, and so on. */
function namesOfImport({ path, alias }: ReturnType<typeof importsOf>[number]): string[] {
  return alias === undefined ? [basename(path), basename(path).replace(/\d+$/, '')] : [alias.name];
}

function registers({ tokens }: Statement, file: string, wrappers: readonly string[]): boolean {
  const [first = '', second, third = ''] = tokens.map(({ text }) => text);
  if (second === '(') return wrappers.includes(first);
  return (
    /^Register(?:Name)?$/.test(third) &&
    importsOf(file).some((each) => /\b(?:lab)?gob$/.test(each.path) && namesOfImport(each).includes(first))
  );
}

/**
 * Returns the call inside the declarations and `range` loops that define its local variables. Returns undefined if its
 * value depends on anything else, such as a parameter.
 */
function withDefinitions(
  call: Statement,
  statements: readonly Statement[],
  source: string,
  known: ReadonlySet<string>,
): string | undefined {
  const textOf = ({ tokens }: Statement): string =>
    source.slice(tokens[0]?.at, (tokens.at(-1)?.at ?? 0) + (tokens.at(-1)?.text.length ?? 0));
  const needed = new Set(namesUsedIn(call.tokens));
  let code = textOf(call);
  for (const statement of statements.filter(({ start }) => start < call.start).toReversed()) {
    const { names, rest } = definitionIn(statement);
    if (!names.some((name) => needed.has(name))) continue;
    for (const name of names) needed.delete(name);
    for (const name of namesUsedIn(rest)) needed.add(name);
    // Go rejects a variable that is not used.
    const inner = [...names.filter((name) => name !== '_').map((name) => `_ = ${name}`), code].join('; ');
    code =
      statement.body === undefined
        ? `{ ${textOf(statement)}; ${inner} }`
        : `${textOf(statement)} { ${inner} }`;
  }
  return needed.values().every((name) => known.has(name) || predeclared.test(name)) ? code : undefined;
}

/** Splits `var a T`, `a, b := …` or `for a, b := range …` into the new variables and the tokens after them. */
function definitionIn({ tokens, body }: Statement): { names: string[]; rest: readonly Token[] } {
  const head = tokens.map(({ text }) => text).join(' ');
  const pattern =
    body === undefined ? /^(?:var (\w+(?: , \w+)*)|(\w+(?: , \w+)*) :=) / : /^for (\w+(?: , \w+)?) := range /;
  const [start = '', declared, assigned] = pattern.exec(head) ?? [];
  return {
    names: (declared ?? assigned)?.split(' , ') ?? [],
    rest: tokens.slice(start.split(' ').length - 1),
  };
}

/** Leaves out keywords, selectors, and the names of a literal's fields. */
function namesUsedIn(tokens: readonly Token[]): string[] {
  const texts = tokens.map(({ text }) => text);
  return texts.filter(
    (text, at) =>
      /^[\p{L}_]/u.test(text) && endsOperand(text) && texts[at - 1] !== '.' && texts[at + 1] !== ':',
  );
}

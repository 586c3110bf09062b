/**
 * A minimal parser for students' Go files. It recognises imports, top-level declarations and empty methods.
 *
 * It does not use go/ast, because it also runs where Go is not installed: a grader reads the skeleton and
 * rewrites a submission's imports on a machine that may leave all compiling to containers or workers.
 */

export interface Import {
  readonly path: string;
  /** The offset of the path in the source, after the opening quote. */
  readonly at: number;
  /** The import's alias, if any, and its offset. */
  readonly alias: { readonly name: string; readonly at: number } | undefined;
}

/** Matches one token: a comment, a string, a raw string, a rune, a word, or any other non-space character. */
export const token =
  /\/\/[^\n]*|\/\*[^]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\\n]|\\.)*'|[\p{L}\p{N}_]+|\S/gu;
const isComment = (text: string): boolean => /^\/[/*]/.test(text);

/** Yields the tokens except comments and semicolons. A byte order mark counts as white space. */
function* tokensOf(text: string): Generator<{ readonly name: string; readonly at: number }, undefined> {
  for (const { 0: name, index } of text.matchAll(token))
    if (!isComment(name) && name !== ';') yield { name, at: index };
}

/** Returns the imports, which Go requires between the package clause and all other declarations. */
export function importsOf(text: string): Import[] {
  const imports: Import[] = [];
  let expected: 'import' | 'one' | 'group' = 'import';
  let alias: Import['alias'];
  for (const { name, at } of tokensOf(text).drop(2)) {
    if (expected === 'import') {
      if (name !== 'import') break;
      expected = 'one';
    } else if (name === '(') expected = 'group';
    else if (name === ')') expected = 'import';
    else if (/^["`]/.test(name)) {
      imports.push({ path: name.slice(1, -1), at: at + 1, alias });
      alias = undefined;
      if (expected === 'one') expected = 'import';
    } else alias = { name, at };
  }
  return imports;
}

export function withoutComments(text: string): string {
  return text.replaceAll(token, (found) => (isComment(found) ? found.replaceAll(/[^\n]+/g, ' ') : found));
}

/** Rewrites import paths, preserving line numbers. */
export function withImports(text: string, renamed: (path: string) => string | undefined): string {
  return importsOf(text).reduceRight((changed, { path, at }) => {
    const name = renamed(path);
    return name === undefined ? changed : changed.slice(0, at) + name + changed.slice(at + path.length);
  }, text);
}

export function packageOf(text: string): string {
  const [keyword, name] = tokensOf(text).take(2);
  return keyword?.name === 'package' && name !== undefined ? name.name : 'raft';
}

interface Declaration {
  readonly start: number;
  readonly end: number;
  /** The names that it declares. For a method, the name of its receiver's type. */
  readonly names: readonly string[];
  readonly code: string;
}

const keywords = new Set(['func', 'type', 'var', 'const']);

/** Returns the top-level declarations other than imports. Each one extends to the start of the next. */
export function declarationsOf(text: string): Declaration[] {
  const starts: number[] = [];
  let depth = 0;
  for (const { name, at } of tokensOf(text)) {
    if (depth === 0 && keywords.has(name) && /(?:^|\n)[ \t]*$/.test(text.slice(Math.max(0, at - 80), at)))
      starts.push(at);
    depth += Number('({['.includes(name)) - Number(')}]'.includes(name));
  }
  return starts.map((start, index) => {
    const end = starts[index + 1] ?? text.length;
    const code = withoutComments(text.slice(start, end));
    const receiver = /^func\s*\((?:\s*\w+[\s*])?[\s*]*(\w+)/.exec(code)?.[1];
    const lists = /^(?:type|var|const)\s*\(/.test(code)
      ? code.matchAll(/^[ \t]+(\w+(?:\s*,\s*\w+)*)/gm)
      : code.matchAll(/^\w+\s+(\w+(?:\s*,\s*\w+)*)/g);
    const names = [...lists].flatMap(([, list = '']) => list.split(/\s*,\s*/));
    return { start, end, code, names: receiver === undefined ? names : [receiver] };
  });
}

/** Returns the identifiers in the code, except those after a dot, which name fields and methods. */
export function identifiersIn(text: string): string[] {
  const tokens = [...tokensOf(text)].map(({ name }) => name);
  return tokens.filter((name, at) => /^[\p{L}_]/u.test(name) && tokens[at - 1] !== '.');
}

/** Returns the names that the files use from the package with this name. */
export function namesTakenFrom(name: string, files: readonly string[]): string[] {
  return files.flatMap(
    (text) => withoutComments(text).match(new RegExp(String.raw`(?<=\b${name}\.)\w+`, 'g')) ?? [],
  );
}

/** Matches code that needs the parts of the course's tester that the lab does not provide. */
export const testerCode = /\blabrpc\.(?:Make)?Network\b|\btesting\.T\b/;

export function namesDeclaredIn(text: string): string[] {
  return declarationsOf(text).flatMap(({ names }) => names);
}

/**
 * Removes from the course's files every declaration that the student's Raft does not use, preserving line
 * numbers. What a student has added to these files, or keeps in a file of the same name, thus remains.
 * @param roots the names that the Raft uses directly
 * @param replaced the names that the lab declares itself
 */
export function withoutUnusedCode(
  files: readonly string[],
  roots: readonly string[],
  replaced: readonly string[] = [],
): string[] {
  const declarations = files.map(declarationsOf);
  const all = declarations.flat();
  const testerTypes = all.filter(({ code }) => /^type\b/.test(code) && testerCode.test(code));
  const unusable = new Set([...replaced, ...testerTypes.flatMap(({ names }) => names)]);
  const isUsable = ({ names, code }: Declaration): boolean =>
    !testerCode.test(code) && !names.some((name) => unusable.has(name));
  const used = new Set(roots);
  const kept = new Set<Declaration>();
  for (let size = -1; size < kept.size;) {
    size = kept.size;
    for (const declaration of all) {
      if (kept.has(declaration) || !declaration.names.some((name) => used.has(name))) continue;
      if (!isUsable(declaration)) continue;
      kept.add(declaration);
      for (const name of identifiersIn(declaration.code)) used.add(name);
    }
  }
  return files.map((text, index) =>
    without(
      text,
      (declarations[index] ?? []).filter((declaration) => !kept.has(declaration)),
    ),
  );
}

export function without(text: string, removed: readonly Declaration[]): string {
  const blank = (rest: string, { start, end }: Declaration): string =>
    rest.slice(0, start) + rest.slice(start, end).replaceAll(/[^\n]+/g, '') + rest.slice(end);
  return withoutUnusedImports(removed.reduceRight(blank, text));
}

/**
 * Go rejects unused imports, and the imported package may be missing from a submission. So each unused import
 * is replaced by a blank import of a standard package.
 */
export function withoutUnusedImports(text: string): string {
  const code = withoutComments(text);
  return importsOf(text).reduceRight((changed, { path, at, alias }) => {
    // The package in the course's folder tester1 is named tester, and so on.
    const name = alias?.name ?? /(\w+?)\d*$/.exec(path.replace(/\/v\d+$/, ''))?.[1] ?? '.';
    const isUsed = /^[._]$/.test(name) || new RegExp(String.raw`\b${name}\d*\.[A-Z]`).test(code);
    return isUsed
      ? changed
      : `${changed.slice(0, alias?.at ?? at - 1)}_ "os"${changed.slice(at + path.length + 1)}`;
  }, text);
}

/** Returns whether `Start` asserts that its command is an `int`, and so panics for any other command. */
export function takesOnlyIntegers(text: string): boolean {
  return declarationsOf(text).some(({ code }) => {
    const command = /^func\s*\([^)]*\bRaft\s*\)\s*Start\(\s*(\w+)/.exec(code)?.[1];
    const assertion = new RegExp(String.raw`(?<!,\s*\w+\s*:?=\s*)\b${command}\.\(int\)`);
    return command !== undefined && assertion.test(code);
  });
}

/** Returns whether the body of a method is empty or contains only comments. */
export function hasEmptyBody(text: string, method: string): boolean {
  const code = withoutComments(text);
  return new RegExp(String.raw`^func\s*\([^)]*\)\s*${method}\([^{]*\{\s*\}`, 'm').test(code);
}

/**
 * Returns the exported names that the code never reads as a field, except as an argument of a logging call. A
 * call counts as logging if its name says so and a string comes before the field.
 */
export function onlyPrintedNames(files: readonly string[]): string[] {
  const names = new Set<string>();
  const read = new Set<string>();
  for (const text of files) {
    const tokens = [...tokensOf(text)].map(({ name }) => name);
    const open: { readonly mayLog: boolean; logs: boolean }[] = [];
    for (const [at, name] of tokens.entries()) {
      const [previous = '', next, afterNext] = [tokens[at - 1], tokens[at + 1], tokens[at + 2]];
      const inner = open.at(-1);
      if (name === '(' || name === '{')
        open.push({ mayLog: name === '(' && /print|log|debug|trace|info|warn/i.test(previous), logs: false });
      else if (name === ')' || name === '}') open.pop();
      else if (name.startsWith('"') && inner?.mayLog === true) inner.logs = true;
      else if (/^[A-Z]/.test(name)) {
        names.add(name);
        const isAssigned = next === '=' && afterNext !== '=';
        if (previous === '.' && !isAssigned && inner?.logs !== true) read.add(name);
      }
    }
  }
  return [...names.difference(read)];
}

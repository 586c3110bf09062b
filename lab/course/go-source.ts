/** A minimal parser for students' Go files. It recognises imports, constants and empty methods. */

export interface Import {
  readonly path: string;
  /** The offset of the path in the source, after the opening quote. */
  readonly at: number;
  /** The import's alias, if any, and its offset. */
  readonly alias: { readonly name: string; readonly at: number } | undefined;
}

/** Matches one token: a comment, a string, a raw string, a rune, a word, or any other non-space character. */
const token =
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

function withoutComments(text: string): string {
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

/**
 * Returns a Go file with only the constants of `text`. The build uses such files in place of the course's
 * tester files, because some students' code refers to the tester's constants.
 */
export function constantsOf(text: string): string {
  const constants = withoutComments(text).match(/^const\s+(?:\([^]*?^\)|.*$)/gm) ?? [];
  return [`package ${packageOf(text)}`, 'import "time"', 'var _ time.Duration', ...constants, ''].join(
    '\n\n',
  );
}

/**
 * Matches the `Persister` type, its constructor and its methods. A declaration ends on its first line, or at
 * the first unindented closing brace.
 */
const persister =
  /^(?:type Persister struct|func MakePersister|func \(\w+ \*?Persister\))(?:.*\}$|[^]*?^\})/gm;

/**
 * Removes the course's `Persister` from a file, preserving line numbers and any code that the student added.
 * Returns undefined if the file does not declare it.
 */
export function withoutPersister(text: string): string | undefined {
  if (!/^type Persister struct/m.test(text)) return undefined;
  const rest = text.replaceAll(persister, (declaration) => declaration.replaceAll(/[^\n]+/g, ''));
  // Imports that only `Persister` used get the alias "_", because Go would otherwise reject them as unused.
  const code = withoutComments(rest);
  return importsOf(rest).reduceRight((changed, { path, at, alias }) => {
    const name = alias?.name ?? path.slice(path.lastIndexOf('/') + 1);
    const isUsed = !/^\w+$/.test(name) || new RegExp(String.raw`\b${name}\.[A-Z]`).test(code);
    return isUsed ? changed : `${changed.slice(0, alias?.at ?? at - 1)}_ ${changed.slice(at - 1)}`;
  }, rest);
}

/** Returns whether the body of a method is empty or contains only comments. */
export function hasEmptyBody(text: string, method: string): boolean {
  const code = withoutComments(text);
  return new RegExp(String.raw`^func\s*\([^)]*\)\s*${method}\([^{]*\{\s*\}`, 'm').test(code);
}

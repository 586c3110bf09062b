/** As much of Go's grammar as it takes to read a folder of the course: imports, constants, and empty methods. */

export interface Import {
  readonly path: string;
  /** The position of the path in the text, after its quote. */
  readonly at: number;
  /** The name that the import gives the package, if any, and its position. */
  readonly alias: { readonly name: string; readonly at: number } | undefined;
}

/** A comment, a string, a raw string, a rune, a word, or any other character but white space. */
const token =
  /\/\/[^\n]*|\/\*[^]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\\n]|\\.)*'|[\p{L}\p{N}_]+|\S/gu;
const isComment = (text: string): boolean => /^\/[/*]/.test(text);

/** Without comments and semicolons. A byte order mark counts as white space. */
function* tokensOf(text: string): Generator<{ readonly name: string; readonly at: number }, undefined> {
  for (const { 0: name, index } of text.matchAll(token))
    if (!isComment(name) && name !== ';') yield { name, at: index };
}

/** Imports stand between the package clause and all other declarations. */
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

/** Gives imports another path. Lines keep their numbers. */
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

/** The file without its code. Some students use the constants of the course's tester. */
export function constantsOf(text: string): string {
  const constants = withoutComments(text).match(/^const\s+(?:\([^]*?^\)|.*$)/gm) ?? [];
  return [`package ${packageOf(text)}`, 'import "time"', 'var _ time.Duration', ...constants, ''].join(
    '\n\n',
  );
}

/** The declarations of a type, and what makes one. A declaration ends in its own line, or at the first brace in the margin. */
const persister =
  /^(?:type Persister struct|func MakePersister|func \(\w+ \*?Persister\))(?:.*\}$|[^]*?^\})/gm;

/**
 * The file without the course's `Persister`; undefined if it has none. Some students keep methods of their own beside it. Lines
 * keep their numbers.
 */
export function withoutPersister(text: string): string | undefined {
  if (!/^type Persister struct/m.test(text)) return undefined;
  const rest = text.replaceAll(persister, (declaration) => declaration.replaceAll(/[^\n]+/g, ''));
  // Go refuses an import that is not used, unless its name is "_".
  const code = withoutComments(rest);
  return importsOf(rest).reduceRight((changed, { path, at, alias }) => {
    const name = alias?.name ?? path.slice(path.lastIndexOf('/') + 1);
    const isUsed = !/^\w+$/.test(name) || new RegExp(String.raw`\b${name}\.[A-Z]`).test(code);
    return isUsed ? changed : `${changed.slice(0, alias?.at ?? at - 1)}_ ${changed.slice(at - 1)}`;
  }, rest);
}

/** Whether a method of Raft has nothing in it but comments. */
export function isUnwritten(text: string, method: string): boolean {
  const code = withoutComments(text);
  return new RegExp(String.raw`^func\s*\([^)]*\)\s*${method}\([^{]*\{\s*\}`, 'm').test(code);
}

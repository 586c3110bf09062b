/** Reads the members of Go's structs and lists from their source text. */
import { token, withoutComments } from './go-source.ts';

export const uses = (code: string, member: string): boolean =>
  new RegExp(String.raw`\.${member}\b`).test(code);

export interface Field {
  readonly name: string;
  readonly type: string;
}

export function structBody(files: readonly string[], name: string, kind = 'struct'): string {
  const code = withoutComments(files.join('\n'));
  const head = new RegExp(String.raw`\b${name}\s+${kind}\s*\{`).exec(code);
  return head === null ? '' : listAt(code, head.index + head[0].length, '').join('');
}

export function fieldsOf(body: string): Field[] {
  return [...body.matchAll(/(?:^|;)[ \t]*(\w+(?:\s*,\s*\w+)*)[ \t]+([^;`\n]*[^;`\s])/gm)].flatMap(
    ([, names = '', type = '']) => names.split(/\s*,\s*/).map((name) => ({ name, type })),
  );
}

/** Returns the elements from an offset up to the bracket that closes their list. */
export function listAt(code: string, offset: number, separator = ','): string[] {
  const [rest, elements] = [code.slice(offset), [] as string[]];
  let [depth, start] = [0, 0];
  for (const { 0: name, index } of rest.matchAll(token)) {
    depth += Number('({['.includes(name)) - Number(')}]'.includes(name));
    if (depth > 0 || (depth === 0 && name !== separator)) continue;
    elements.push(rest.slice(start, index).trim());
    start = index + 1;
    if (depth < 0) break;
  }
  return elements.filter((element) => element !== '');
}

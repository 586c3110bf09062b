/** The syntax of a YAML adapter's templates: placeholders, the words of a command, and the parts of a request. */
import { usage } from '../../support/lab-error.ts';
import type { EndpointRequest } from '../endpoint.ts';
import { memoized } from './memoized.ts';

/** The parts of `{n1.port+1|base64}`. */
export interface Placeholder {
  readonly node: string | undefined;
  readonly name: string;
  readonly offset: number | undefined;
  readonly isBase64: boolean;
  /** Within double braces, the text that stays if there is no placeholder of this name. */
  readonly literal: string | undefined;
}

/** Also matches malformed placeholders, so that they are reported instead of being sent to the store. */
const braces = /(\\)?(?<!\$)\{( *[a-z_][\w.|+* -]*)\}/gi;

/** Replaces each placeholder. The replacements are never searched for further placeholders. */
export function substitute(template: string, valueOf: (placeholder: Placeholder) => string): string {
  if (!template.includes('{')) return template;
  let text = '';
  for (const piece of piecesOf(template)) text += typeof piece === 'string' ? piece : valueOf(piece);
  return text;
}

const piecesOf = memoized((template): readonly (string | Placeholder)[] => {
  const pieces: (string | Placeholder)[] = [];
  let end = 0;
  for (const match of template.matchAll(braces)) {
    pieces.push(template.slice(end, match.index), pieceOf(match, template));
    end = match.index + match[0].length;
  }
  return [...pieces, template.slice(end)];
});

function pieceOf(match: RegExpExecArray, template: string): string | Placeholder {
  const [whole, backslash, inside = ''] = match;
  if (backslash !== undefined) return whole.slice(1);
  const [, node, name, offset, base64] =
    /^(?:(n\d+|leader)\.)?(\w+)([+-]\d+)?(\|base64)?$/.exec(inside) ?? [];
  // Double braces belong to the store's own templates, unless they are JSON's around a placeholder.
  const isDoubled = template[match.index - 1] === '{' && template[match.index + whole.length] === '}';
  if (name === undefined && isDoubled) return whole;
  if (name === undefined)
    throw usage(
      `${whole} is not a placeholder such as {id}, {n+7000}, {n1.ip} or {key|base64}. For literal braces, write \\${whole}`,
    );
  return {
    node,
    name,
    offset: offset === undefined ? undefined : Number(offset),
    isBase64: base64 !== undefined,
    literal: isDoubled ? whole : undefined,
  };
}

export function placeholdersIn(template: string): Placeholder[] {
  const found: Placeholder[] = [];
  substitute(template, (placeholder) => {
    found.push(placeholder);
    return '';
  });
  return found;
}

interface Word {
  readonly text: string;
  readonly isQuoted: boolean;
}

/** Splits a command as a shell would. Unlike `argvOf`, it removes the quotes within a word, as in `--a="b c"`. */
export function wordsOf(command: string): Word[] {
  const words = command.replaceAll(/\s\\\s/g, ' ').match(/(?:\\["' ]|"(?:\\.|[^"\\])*"|'[^']*'|\S)+/g) ?? [];
  return words.map((word) => {
    if (/^(&&?|\|\|?|;|<|\d?>.*)$/.test(word))
      throw usage(`${word} needs a shell. Put the command into a script, or use sh -c '…'`);
    const text = word.replaceAll(/\\["' ]|"(?:\\.|[^"\\])*"|'[^']*'|["']/g, (part) => {
      if (part.length === 1) throw usage(`the quote ${part} in ${word} is never closed`);
      if (part.startsWith('\\')) return part.slice(1);
      return part.startsWith('"') ? part.slice(1, -1).replaceAll(/\\(["\\])/g, '$1') : part.slice(1, -1);
    });
    return { text, isQuoted: text !== word };
  });
}

export function partsOfRequest(line: string, advice = ''): Pick<EndpointRequest, 'method' | 'path' | 'body'> {
  const [, method, path, body] = /^(GET|PUT|POST|DELETE|PATCH)\s+(\/\S*)(?:\s+(.+))?$/is.exec(line) ?? [];
  if (method === undefined || path === undefined)
    throw usage(
      `expected a method and a path without the host, such as GET /kv/{key}, found "${line}"${advice}`,
    );
  return { method: method.toUpperCase() as EndpointRequest['method'], path, ...(body && { body }) };
}

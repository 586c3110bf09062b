import {
  isMap,
  isSeq,
  LineCounter,
  parseDocument,
  visit,
  type Document,
  type Node,
  type Pair,
  type YAMLMap,
} from 'yaml';
import type { z } from 'zod';
import type { Problem } from '../../support/file-error.ts';
import { messageOf } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { explainYamlError } from './yaml-errors.ts';

export type Path = readonly PropertyKey[];

/** The size limit for YAML. Parsing it takes seconds per MiB, and handwritten files are only a few KiB. */
const yamlMebibytesMax = 2;
/** The size limit for any document: about three times the size of the stored plan of a 24-hour run. */
export const documentMebibytesMax = 64;
const mebibyte = 2 ** 20;
/**
 * Documents whose brackets nest deeper than this are rejected without parsing. A real plan has five levels.
 * The parser would reject such a document too, but only slowly if it has a million levels.
 */
const openedMax = 10_000;

/** A parsed YAML or JSON file that can report the line of every field. */
export class LocatedDocument {
  readonly #text: string;
  readonly #data: unknown;
  /** The first error that prevented parsing, if any. */
  readonly parseProblem: Problem | undefined;
  #yaml: Yaml | undefined;

  /**
   * @param what the kind of file, for messages, such as "plan" or "rubric"
   * @param schema `failsafe` reads every YAML scalar as a string, exactly as it is written
   */
  constructor(text: string, what = 'file', schema?: 'failsafe') {
    this.#text = text;
    if (opensMoreThan(openedMax, text)) {
      this.parseProblem = { line: undefined, message: tooDeep };
      return;
    }
    const json = plainJson(text);
    if (json !== undefined) this.#data = json.data;
    else if (text.length > yamlMebibytesMax * mebibyte) {
      this.parseProblem = {
        line: undefined,
        message: `the ${what} is not valid JSON and is too large for YAML: the limit is ${yamlMebibytesMax} MiB, and it has ${Math.ceil(text.length / mebibyte)} MiB`,
      };
      return;
    } else {
      this.#yaml = new Yaml(text, schema);
      const { data, parseProblem } = this.#yaml.read();
      this.#data = data;
      this.parseProblem = parseProblem;
    }
    // An empty file was probably not saved properly, so it is an error rather than a request for the
    // defaults.
    if (this.parseProblem === undefined && isEmpty(this.#data))
      this.parseProblem = { line: undefined, message: `the ${what} is empty` };
  }

  /**
   * Validates the document against `schema`. Returns the data, or all problems.
   * @param explain replaces an issue with more specific ones
   */
  parse<Data>(
    schema: z.ZodType<Data>,
    explain = (issue: z.core.$ZodIssue): z.core.$ZodIssue[] => [issue],
  ): { readonly data: Data } | { readonly problems: readonly Problem[] } {
    if (this.parseProblem !== undefined) return { problems: [this.parseProblem] };
    const parsed = schema.safeParse(this.#data);
    return parsed.success
      ? parsed
      : { problems: parsed.error.issues.flatMap(explain).map((issue) => this.problemOf(issue)) };
  }

  problemAt(path: Path, message: string): Problem {
    return {
      line: this.lineOf(path),
      message: path.length === 0 ? message : `${formatPath(path)}: ${message}`,
    };
  }

  problemOf(issue: z.core.$ZodIssue): Problem {
    // Zod reports an unknown field on its parent object. The line of the field itself is more useful.
    const unknown = issue.code === 'unrecognized_keys';
    const path = unknown ? [...issue.path, ...issue.keys.slice(0, 1)] : issue.path;
    const missing = issue.message.endsWith('received undefined');
    return this.problemAt(path, unknown ? 'unknown field' : missing ? 'is missing' : issue.message);
  }

  /**
   * Returns the line of the field at `path` or, if that field is missing, of its nearest existing parent.
   * Returns undefined if the document is too large.
   */
  lineOf(path: Path): number | undefined {
    if (this.#text.length > yamlMebibytesMax * mebibyte) return undefined;
    this.#yaml ??= new Yaml(this.#text);
    return this.#yaml.lineOf(path);
  }
}

function isEmpty(data: unknown): boolean {
  return data == null || (typeof data === 'object' && !Array.isArray(data) && Object.keys(data).length === 0);
}

class Yaml {
  readonly #lines = new LineCounter();
  readonly #text: string;
  readonly #document: Document;
  readonly #fields = new Map<YAMLMap, ReadonlyMap<string, Pair>>();

  constructor(written: string, schema?: 'failsafe') {
    // Some spreadsheets and old editors use CR line endings, which the YAML parser would read as a single
    // line.
    const text = written.replaceAll(/\r(?!\n)/g, '\n');
    this.#text = text;
    // The library's check for duplicate keys takes quadratic time, so `#repeatedName` does that check
    // instead.
    const options = { lineCounter: this.#lines, prettyErrors: false, uniqueKeys: false };
    this.#document = parseDocument(text, { ...options, ...(schema && { schema }) });
  }

  read(): { readonly data?: unknown; readonly parseProblem?: Problem | undefined } {
    const [error] = this.#document.errors;
    if (error !== undefined) {
      if (describeError(error) === tooDeep)
        return { parseProblem: { line: this.#lineAt(error.pos[0]), message: tooDeep } };
      return { parseProblem: explainYamlError(this.#text, error) };
    }
    const parseProblem = this.#repeatedName();
    if (parseProblem !== undefined) return { parseProblem };
    try {
      return { data: this.#document.toJS() };
    } catch (failure) {
      // YAML aliases are only resolved by `toJS`, which throws if one is undefined or expands to too much
      // data.
      return { parseProblem: { line: undefined, message: describeError(failure) } };
    }
  }

  lineOf(path: Path): number | undefined {
    let node: unknown = this.#document.contents;
    let offset = rangeStart(node);
    for (const part of path) {
      if (isMap(node)) {
        const pair = this.#fieldsOf(node).get(String(part));
        if (pair === undefined) break;
        offset = rangeStart(pair.key) ?? offset;
        node = pair.value;
      } else if (isSeq(node)) {
        node = node.items[Number(part)];
        offset = rangeStart(node) ?? offset;
      } else break;
    }
    return offset === undefined ? undefined : this.#lineAt(offset);
  }

  /** Without this index, locating an error in each of many fields would take quadratic time. */
  #fieldsOf(map: YAMLMap): ReadonlyMap<string, Pair> {
    const fields = this.#fields.get(map) ?? new Map(map.items.map((pair) => [String(pair.key), pair]));
    this.#fields.set(map, fields);
    return fields;
  }

  #lineAt(offset: number): number {
    return this.#lines.linePos(offset).line;
  }

  #repeatedName(): Problem | undefined {
    let found: Problem | undefined;
    visit(this.#document, {
      Map: (_, { items }) => {
        const names = new Set<string>();
        for (const { key } of items) {
          const name = String(key);
          if (names.has(name)) {
            found = { line: this.#lineAt(rangeStart(key) ?? 0), message: `${name}: appears twice` };
            return visit.BREAK;
          }
          names.add(name);
        }
        return undefined;
      },
    });
    return found;
  }
}

const tooDeep = 'lists and fields are nested too deeply';

function describeError(error: unknown): string {
  const message = messageOf(error);
  return message.includes('call stack') ? tooDeep : message;
}

/**
 * Returns whether brackets nest deeper than `openMax`. For simplicity, brackets inside strings count too,
 * since no real string has that many.
 */
function opensMoreThan(openMax: number, text: string): boolean {
  let open = 0;
  for (const [bracket] of text.matchAll(/[[\]{}]/g)) {
    open += bracket === '[' || bracket === '{' ? 1 : -1;
    if (open > openMax) return true;
  }
  return false;
}

/**
 * Parses `text` as JSON, which is a hundred times faster than YAML. Returns undefined if it is not JSON, or
 * if an object has a duplicate key, which `JSON.parse` would silently overwrite.
 */
function plainJson(text: string): { readonly data: unknown } | undefined {
  const data = parseJson(text);
  if (data === undefined) return undefined;
  let written = 0;
  for (const [, colon] of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"(\s*:)?/g))
    if (colon !== undefined) written += 1;
  return written === countNames(data) ? { data } : undefined;
}

function countNames(data: unknown): number {
  let names = 0;
  const open = [data];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    if (typeof next !== 'object' || next === null) continue;
    const inside: readonly unknown[] = Object.values(next);
    if (!Array.isArray(next)) names += inside.length;
    for (const value of inside) open.push(value);
  }
  return names;
}

function rangeStart(node: unknown): number | undefined {
  return (node as Node | null | undefined)?.range?.[0];
}

/** Formats a path like `schedule[2].fault.kind`. */
function formatPath(path: Path): string {
  return path.reduce<string>(
    (text, part) =>
      typeof part === 'number' ? `${text}[${part}]` : text === '' ? String(part) : `${text}.${String(part)}`,
    '',
  );
}

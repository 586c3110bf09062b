import { isMap, isSeq, LineCounter, parseDocument, visit, type Document, type Node } from 'yaml';
import type { z } from 'zod';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';

/** A mistake in a user's file, and its place. */
export interface Problem {
  /** 1-based; undefined where the fault is with the file as a whole. */
  readonly line: number | undefined;
  readonly message: string;
}

/** All mistakes in one file, a line for each: `rubric.yaml:7: parts[0].points: is missing`. */
export class FileError extends LabError {
  readonly problems: readonly Problem[];

  /** @param advice says where the fields of such a file are described */
  constructor(file: string, problems: readonly Problem[], advice: string) {
    super('usage', `${problemLines(file, problems)}\n${advice}`);
    this.problems = problems;
  }
}

const problemsShown = 20;
const charactersShown = 400;

export function problemLines(file: string, problems: readonly Problem[]): string {
  const lines = problems.slice(0, problemsShown).map(({ line, message }) => {
    const excerpt = message.length > charactersShown ? `${message.slice(0, charactersShown)}…` : message;
    return `${file}${line === undefined ? '' : `:${line}`}: ${excerpt}`;
  });
  const more = problems.length - lines.length;
  return [...lines, ...(more > 0 ? [`${file}: ${more} more mistakes`] : [])].join('\n');
}

export type Path = readonly PropertyKey[];

/** YAML takes seconds for each of them, and what people write by hand has some KiB. */
const yamlMebibytesMax = 2;
/** The plan of a day, as the lab keeps it, has a third of that. */
export const documentMebibytesMax = 64;
const mebibyte = 2 ** 20;
/** A plan has five levels. The parser gives up at about a thousand, and takes long to say so of a million. */
const openedMax = 10_000;

/** A YAML (or JSON, which is YAML) file in which every field knows its line. */
export class LocatedDocument {
  readonly #text: string;
  readonly #data: unknown;
  /** The first error in the YAML itself, if there is one. */
  readonly broken: Problem | undefined;
  #yaml: Yaml | undefined;

  /** @param what the file is, for messages: a plan, a rubric */
  constructor(text: string, what = 'file') {
    this.#text = text;
    if (opensMoreThan(openedMax, text)) {
      this.broken = { line: undefined, message: tooDeep };
      return;
    }
    const json = plainJson(text);
    if (json !== undefined) this.#data = json.data;
    else if (text.length > yamlMebibytesMax * mebibyte) {
      this.broken = {
        line: undefined,
        message: `the ${what} is no JSON, and as YAML it may have ${yamlMebibytesMax} MiB, not ${Math.ceil(text.length / mebibyte)}`,
      };
      return;
    } else {
      this.#yaml = new Yaml(text);
      const { data, broken } = this.#yaml.read();
      this.#data = data;
      this.broken = broken;
    }
    // A file that was not saved whole must not count as one that leaves everything to the lab.
    if (this.broken === undefined && isEmpty(this.#data))
      this.broken = { line: undefined, message: `the ${what} is empty` };
  }

  /** The document as the schema has it, or its mistakes. */
  parse<Data>(schema: z.ZodType<Data>): { readonly data: Data } | { readonly problems: readonly Problem[] } {
    if (this.broken !== undefined) return { problems: [this.broken] };
    const parsed = schema.safeParse(this.#data);
    return parsed.success ? parsed : { problems: parsed.error.issues.map((issue) => this.problemOf(issue)) };
  }

  problemAt(path: Path, message: string): Problem {
    return { line: this.lineOf(path), message: path.length === 0 ? message : `${words(path)}: ${message}` };
  }

  problemOf(issue: z.core.$ZodIssue): Problem {
    // An unknown field is reported on what holds it; its own line says more.
    const unknown = issue.code === 'unrecognized_keys';
    const path = unknown ? [...issue.path, ...issue.keys.slice(0, 1)] : issue.path;
    const missing = issue.message.endsWith('received undefined');
    return this.problemAt(path, unknown ? 'there is no such field' : missing ? 'is missing' : issue.message);
  }

  /** The line of the innermost part of `path` that the document has; undefined in a very long one. */
  lineOf(path: Path): number | undefined {
    if (this.#text.length > yamlMebibytesMax * mebibyte) return undefined;
    this.#yaml ??= new Yaml(this.#text);
    return this.#yaml.lineOf(path);
  }
}

function isEmpty(data: unknown): boolean {
  return data == null || (typeof data === 'object' && !Array.isArray(data) && Object.keys(data).length === 0);
}

/** Characters that are easily overlooked, and that the parser's message does not name. */
const overlooked: readonly (readonly [RegExp, string])[] = [
  [/^\s*```/m, '``` belongs to the page that this was copied from; leave the line out'],
  [/^\s*\/\//m, 'a comment begins with # in YAML, and JSON has none'],
  [/:\u00A0/, 'a no-break space follows the colon; type an ordinary one'],
];

class Yaml {
  readonly #lines = new LineCounter();
  readonly #text: string;
  readonly #document: Document;

  constructor(written: string) {
    // Some spreadsheets and old editors end lines with a carriage return alone, and YAML then sees one line.
    const text = written.replaceAll(/\r(?!\n)/g, '\n');
    this.#text = text;
    // The library compares each name with all others to find one that is there twice.
    const options = { lineCounter: this.#lines, prettyErrors: false, uniqueKeys: false };
    this.#document = parseDocument(text, options);
  }

  read(): { readonly data?: unknown; readonly broken?: Problem | undefined } {
    const [error] = this.#document.errors;
    if (error !== undefined) {
      for (const [pattern, message] of overlooked) {
        const found = pattern.exec(this.#text);
        // Empty lines before it belong to what was found.
        if (found !== null)
          return { broken: { line: this.#lineAt(found.index + found[0].search(/\S/)), message } };
      }
      return { broken: { line: this.#lineAt(error.pos[0]), message: plain(error) } };
    }
    const broken = this.#repeatedName();
    if (broken !== undefined) return { broken };
    try {
      return { data: this.#document.toJS() };
    } catch (failure) {
      // Only now are aliases followed: one may lead nowhere, and a few may stand for more than memory holds.
      return { broken: { line: undefined, message: plain(failure) } };
    }
  }

  lineOf(path: Path): number | undefined {
    let node: unknown = this.#document.contents;
    let offset = rangeStart(node);
    for (const part of path) {
      if (isMap(node)) {
        const pair = node.items.find(({ key }) => String(key) === String(part));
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
            found = { line: this.#lineAt(rangeStart(key) ?? 0), message: `${name}: is there twice` };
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

function plain(error: unknown): string {
  const message = messageOf(error);
  return message.includes('call stack') ? tooDeep : message;
}

/** Whether more brackets are open somewhere. Brackets within text count too, since no text has that many. */
function opensMoreThan(openMax: number, text: string): boolean {
  let open = 0;
  for (const [bracket] of text.matchAll(/[[\]{}]/g)) {
    open += bracket === '[' || bracket === '{' ? 1 : -1;
    if (open > openMax) return true;
  }
  return false;
}

/**
 * The data of a text that is JSON and has no name twice in one object: of two values JSON.parse would keep the
 * last one without a word. It takes a hundredth of the time of YAML.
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

/** `schedule[2].fault.kind` */
function words(path: Path): string {
  return path.reduce<string>(
    (text, part) =>
      typeof part === 'number' ? `${text}[${part}]` : text === '' ? String(part) : `${text}.${String(part)}`,
    '',
  );
}

/** Looks up lines in a student's source files. */
import type { SourceLocation, SourceFile } from '../../formats/source-location.ts';
import type { SourceLine } from '../../formats/recording/program-run.ts';
import type { Recording } from '../../formats/recording/recording.ts';

/** The lines of each file, by the file's name. */
export type Sources = ReadonlyMap<string, readonly string[]>;

/** How many lines an excerpt has above and below its line. */
const excerptRadius = 4;
const charactersMax = 200;

export function sourcesOf(files: readonly SourceFile[]): Sources {
  return new Map(
    files.map(({ path, name, text }) => [
      name ?? path.slice(path.lastIndexOf('/') + 1),
      text.trimEnd().split(/\r?\n/),
    ]),
  );
}

export function recordedSources(sources: Recording['sources']): Sources {
  return sourcesOf(sources.map(({ file, text }) => ({ path: file, name: file, text })));
}

export const nameOf = ({ file, line }: SourceLine): string => `${file}:${line}`;

export function excerptOf(sources: Sources, { file, line }: SourceLine): SourceLocation['excerpt'] {
  return (sources.get(file) ?? [])
    .map((text, at) => ({ line: at + 1, text: text.slice(0, charactersMax) }))
    .filter((each) => Math.abs(each.line - line) <= excerptRadius);
}

/** Returns a line without its comment and its indentation. */
export function codeAt(sources: Sources, { file, line }: SourceLine): string {
  return (sources.get(file)?.[line - 1] ?? '')
    .slice(0, charactersMax)
    .replace(file.endsWith('.py') ? /#.*/ : /\/\/.*/, '')
    .trim();
}

interface DeclaredFunction {
  readonly name: string;
  /** The lines of the function's body for which `isSignificant` holds. */
  readonly code: readonly string[];
  /** Where the function's body begins and ends. */
  readonly firstLine: number;
  readonly lastLine: number;
}

/** Returns the function that contains a line. A function literal counts as part of the function around it. */
export function functionAt(sources: Sources, { file, line }: SourceLine): DeclaredFunction | undefined {
  const lines = sources.get(file) ?? [];
  const declaration = declarationIn(file);
  const from = lines.slice(0, line).findLastIndex((text) => declaration.test(text));
  const name = declaration.exec(lines[from] ?? '')?.[1];
  if (name === undefined) return undefined;
  const to = lines.findIndex((text, at) => at > from && (text.startsWith('}') || declaration.test(text)));
  if (to >= 0 && line > to + 1) return undefined;
  const body = lines.slice(from + 1, to < 0 ? undefined : to);
  return {
    name,
    code: body.map((_, at) => codeAt(sources, { file, line: from + at + 2 })).filter(isSignificant),
    firstLine: from + 2,
    lastLine: from + 1 + body.length,
  };
}

/** How the languages of the starters declare a function or a method. The first group is its name. */
const declarations: Readonly<Partial<Record<string, RegExp>>> = {
  go: /^func ?(?:\([^)]*\) ?)?([\p{L}\p{N}_]+)/u,
  py: /^\s*def (\w+)/,
  rs: /^\s*(?:pub\S* )?fn (\w+)/,
  ts: /^(?:(?:export )?function |(?: {2}| {4}|\t)(?:private |public |static |readonly |get )*#?)(?!(?:if|for|while|switch|return)\b)(\w+)(?:\((?:$|.*\)(?::[^=]*)? ?\{)| = \(.*=>)/,
  java: /^(?: {2}| {4}|\t)(?!\s|(?:if|for|while|switch|return|else|new|record)\b)(?:[\w<>[\],?. ]+ )?(\w+)\((?:.*[{,])?$/,
};

function declarationIn(file: string): RegExp {
  return declarations[file.slice(file.lastIndexOf('.') + 1)] ?? /(?!)/;
}

/** Returns the first line of each function. */
export function declarationsIn(sources: Sources): SourceLine[] {
  return [...sources].flatMap(([file, lines]) =>
    lines.flatMap((text, at) => (declarationIn(file).test(text) ? { file, line: at + 1 } : [])),
  );
}

/** Returns the first line of the first function whose name matches. */
export function declarationOf(sources: Sources, name: RegExp): SourceLine | undefined {
  return declarationsIn(sources).find((at) => name.test(functionAt(sources, at)?.name ?? ''));
}

/** Returns the last of the lines that is in a function whose name matches. */
export function lastLineIn(
  sources: Sources,
  name: RegExp,
  lines: readonly SourceLine[],
): SourceLine | undefined {
  return lines.findLast((at) => name.test(functionAt(sources, at)?.name ?? ''));
}

/** Matches the name of a starter's method for a type of request, in any language's spelling. */
export function handlerName(type: string): RegExp {
  return new RegExp(`^on_?${type.replaceAll(/(?=[A-Z])/g, '_?')}$`, 'i');
}

/** Matches the head of a loop that does not just go through a collection. */
const openLoop = /^(?:'?\w+: )?(?:(?:while|loop|do)\b|for (?!.*(?:\b(?:range|in|of)\b| : )))/;

/** Returns the innermost frame in a loop that may never end, because the frames inside it are there by chance. */
export function stuckLine(sources: Sources, frames: readonly SourceLine[]): SourceLine | undefined {
  const isInOpenLoop = ({ file, line }: SourceLine): boolean => {
    const firstLine = functionAt(sources, { file, line })?.firstLine ?? line;
    for (let at = line, inner = Infinity; at >= firstLine; at -= 1) {
      const indentation = sources.get(file)?.[at - 1]?.search(/\S/) ?? -1;
      if (indentation < 0 || indentation >= inner) continue;
      if (openLoop.test(codeAt(sources, { file, line: at }))) return true;
      inner = indentation;
    }
    return false;
  };
  return frames.find(isInOpenLoop) ?? frames[0];
}

/** Whether a line does more than print, lock or close a block. */
export function isSignificant(code: string): boolean {
  const isMessage = [...code.matchAll(/"[^"]*"/g)].some(([text]) => /[ %]/.test(text));
  return /\w/.test(code) && !/^defer |lock\(\)$/i.test(code) && !isMessage;
}

/**
 * Returns the line to show for a response, which has no stack because its handler has returned. If the
 * handler accepted the request and only one of its lines does that, this is the line. Otherwise it is the
 * handler's first line.
 */
export function responseLine(sources: Sources, method: string, isAccepted: boolean): SourceLine | undefined {
  for (const [file, lines] of sources) {
    const from = lines.findIndex((text) => text.startsWith('func (') && text.includes(`) ${method}(`));
    if (from < 0) continue;
    const to = lines.findIndex((text, at) => at > from && text.startsWith('}'));
    const accepting = lines.flatMap((text, at) => (at > from && at < to && acceptance.test(text) ? at : []));
    return { file, line: 1 + ((isAccepted && accepting.length === 1 ? accepting[0] : undefined) ?? from) };
  }
  return undefined;
}

export const acceptance =
  /^[^/]*\.(?:VoteGranted|Success)\b[^/=]*=[^/=]*\btrue\b|^return .*(?:vote_?granted|success)"?: true\b/i;

/** Returns the `select` case that sends on applyCh, if there is only one. Such a send has no recorded stack. */
export function applyCaseLine(sources: Sources): SourceLine | undefined {
  const cases = [...sources].flatMap(([file, lines]) =>
    lines.flatMap((text, at) => (applyCase.test(text) ? { file, line: at + 1 } : [])),
  );
  return cases.length === 1 ? cases[0] : undefined;
}

const applyCase = /^\s*case\s+[\w.]*applyCh\w*\s*<-/i;

/** Returns the first line of the block that ran most often. */
export function busiestBlock(
  blocks: readonly SourceLine[],
  counts: readonly number[],
): SourceLine | undefined {
  const block = blocks[counts.indexOf(counts.reduce((most, count) => Math.max(most, count), 1))];
  return block && { file: block.file, line: block.line };
}

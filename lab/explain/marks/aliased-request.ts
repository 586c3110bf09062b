/** Finds a request that was built from a slice of the log, and sent only after that log had been overwritten. */
import type { Mark, RecordedEvent, Recording, SourceLine } from '../../formats/recording/recording.ts';
import { isList } from '../../formats/recording/values.ts';
import { codeAt, functionAt, recordedSources, type Sources } from './source-lines.ts';

/** Marks the line that took the slice, for the first such request. */
export function aliasedRequest({ events, sources: files }: Recording): Mark | undefined {
  const sources = recordedSources(files);
  /** For each node, the slices that it has taken since it started, by their lines. */
  const slices = new Map<string, Map<string, Slice>>();
  for (const [index, event] of events.entries()) {
    const { node, input, outputs } = event;
    const own = (input.kind === 'start' ? undefined : slices.get(node)) ?? new Map<string, Slice>();
    slices.set(node, own);
    for (const slice of own.values()) slice.isOverwritten ||= overwrites(event, slice.field);
    const isOfPeer = input.kind === 'request' && input.message.clerk === undefined;
    for (const slice of isOfPeer ? [] : slicesIn(event, sources))
      own.set(JSON.stringify(slice.at), { ...slice, event: index, isOverwritten: false });
    const sent = outputs.find(
      (output) =>
        output.kind === 'request' &&
        Object.values(output.message).some((part) => isList(part) && part.length > 0),
    );
    // A request that is built in the event in which it is sent cannot have changed.
    const isFresh = own.values().some((slice) => slice.event === index && isSent(slice, sources));
    const stale = own.values().find((slice) => slice.isOverwritten && isSent(slice, sources));
    if (sent?.kind === 'request' && stale !== undefined && !isFresh)
      return {
        event: stale.event,
        at: stale.at,
        values: [],
        reason: `${node} put a slice of ${stale.field} into a request without copying it, and overwrote those entries before the request was sent to ${sent.peer}`,
      };
  }
  return undefined;
}

interface Slice {
  readonly at: SourceLine;
  /** The name of the list that it shares its memory with. */
  readonly field: string;
  readonly event: number;
  isOverwritten: boolean;
}

/** Appending writes a whole item. Any other write to a list removes items, or changes one. */
function overwrites({ writes }: RecordedEvent, field: string): boolean {
  return writes.some(({ path, value }) => {
    const below = path.includes(field) ? path.length - 1 - path.lastIndexOf(field) : 0;
    return below > 1 || (below === 1 && value === undefined);
  });
}

/** Matches `rf.log[next:]`, but not the start of a list, which no request has. */
const takesSlice = /\.(\w+)\[(?:[^[\]:]|\[[^\]]*\])+:(?:[^[\]]|\[[^\]]*\])*\](?!\.\.\.)/;

/** Matches a slice that is only measured, or gone through. */
const onlyReads = /\b(?:len\(|cap\(|range )[\w.]+\[/g;

/** If a function returns the slice, its line is the one that calls that function. */
function slicesIn({ lines }: RecordedEvent, sources: Sources): Pick<Slice, 'at' | 'field'>[] {
  return lines.flatMap(({ file, line }) => {
    const code = codeAt(sources, { file, line });
    const field = takesSlice.exec(code.replaceAll(onlyReads, ''))?.[1];
    if (field === undefined || isCopied({ file, line }, sources) || code.includes(`.${field} = `)) return [];
    if (!code.startsWith('return ') || code.includes('{')) return { at: { file, line }, field };
    const call = `.${functionAt(sources, { file, line })?.name}(`;
    return lines
      .filter((caller) => codeAt(sources, caller).includes(call) && !isCopied(caller, sources))
      .map((caller) => ({ at: { file: caller.file, line: caller.line }, field }));
  });
}

/** Whether a line copies a slice, or assigns it to a variable that its function copies. */
function isCopied(at: SourceLine, sources: Sources): boolean {
  const code = codeAt(sources, at);
  const spreads = (text: string): boolean => /\bappend\(.*\.\.\.\)/.test(text);
  if (/\b(?:copy|Clone)\(/.test(code) || spreads(code)) return true;
  const variable = /^(?:var )?(\w+) ?:?= /.exec(code)?.[1];
  const copy = new RegExp(String.raw`(?:\bcopy\(.*, ?|Clone\(|\bappend\(.*, ?)${variable}(?:\.\.\.)?\)`);
  return variable !== undefined && functionAt(sources, at)?.code.some((text) => copy.test(text)) === true;
}

/** The applier takes slices too, but only a function that builds a request has the index before its entries. */
function isSent({ at }: Slice, sources: Sources): boolean {
  const { code = [], name = '' } = functionAt(sources, at) ?? {};
  return [name, ...code].some((text) => /prev|Args\{|Request\{|Append/i.test(text.replaceAll('append(', '')));
}

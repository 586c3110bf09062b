/** Builds traces from a short notation, such as `vote 2 n1` or `append 3 1 put x 7`. */
import { readTrace, type Traces } from '../../../../formats/history/trace.ts';

const fieldsOf: Readonly<Record<string, readonly string[]>> = {
  start: ['term', 'vote', 'last', 'snapshot', 'snapshotTerm'],
  vote: ['term', 'vote'],
  leader: ['term'],
  append: ['index', 'term', 'command'],
  truncate: ['index'],
  ack: ['term', 'index'],
  commit: ['term', 'index', 'entryTerm'],
  apply: ['index', 'command'],
  install: ['index', 'term', 'last'],
  config: ['index', 'voters', 'outgoing'],
};
const names = new Set(['voters', 'outgoing']);
const texts = new Set(['vote', 'command']);

/** @param notations the lines of each node, separated by commas */
export function tracesOf(notations: Readonly<Record<string, string>>): Traces {
  return new Map(
    Object.entries(notations).map(([node, text]) => {
      const lines = text.split(',').map((line) => `${JSON.stringify(lineOf(line.trim()))}\n`);
      return [node, readTrace(lines.join(''), problem)];
    }),
  );
}

/** Gives the lines of each node timestamps that are one second apart. */
export function timed(traces: Traces): Traces {
  const second = 1e9;
  return new Map(
    [...traces].map(([node, trace]) => [
      node,
      trace.map((event, at) => ({ ...event, timeNs: (at + 1) * second })),
    ]),
  );
}

function lineOf(text: string): Readonly<Record<string, unknown>> {
  const [kind = '', ...words] = text.split(' ');
  const fields = fieldsOf[kind] ?? [];
  const values = fields.map((field, at) => {
    // The last field gets the rest of the line.
    const word = at === fields.length - 1 ? words.slice(at).join(' ') : (words[at] ?? '');
    if (names.has(field)) return [field, word === '' ? [] : word.split('+')];
    return [field, texts.has(field) ? (word === '-' ? null : word) : Number(word)];
  });
  const line = { raft: kind, ...(Object.fromEntries(values) as Record<string, unknown>) };
  // A configuration entry, such as `append 3 1 voters n1+n2`.
  const voters = /^append .*voters (\S+)$/.exec(text)?.[1];
  return voters === undefined ? line : { ...line, voters: voters.split('+'), outgoing: [] };
}

function problem(at: number, what: string): never {
  throw new Error(`line ${at}: ${what}`);
}

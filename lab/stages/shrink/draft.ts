/** A scenario while it is being shrunk, and the edits that make it smaller. */
import { rateByDefault } from '../../formats/plan/scenario/scenario-file.ts';
import { Effects } from '../../scenario/effects.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import { nodesOf } from '../../scenario/actions/action.ts';
import type { ScenarioLine, Settings } from '../../scenario/scenario.ts';
import { withSettings } from '../../scenario/settings.ts';
import { FileError } from '../../support/file-error.ts';

export interface Draft extends Omit<Settings, 'clocks'> {
  /** One action each, without comments. */
  readonly lines: readonly string[];
}

/** Some bugs need nothing but the random clients. */
const onlyClients = 'sleep 1s';
/** Fewer voters tolerate no fault, so that most lines would never succeed on a node that is fixed. */
export const votersMin = 3;

export function textOf({ lines, ...settings }: Draft): string {
  return withSettings(lines.join('\n'), settings);
}

/** Drops the lines that an edit has left invalid or without effect, such as a `heal` whose fault is gone. */
export function repaired(draft: Draft): Draft {
  let { lines } = draft;
  while (lines.length > 0) {
    const useless = uselessLines({ ...draft, lines });
    if (useless.length === 0) return { ...draft, lines: withJoinedSleeps(withoutUnusedLabels(lines)) };
    lines = lines.filter((_, at) => !useless.includes(at + 1));
  }
  return { ...draft, lines: [onlyClients] };
}

function withoutUnusedLabels(lines: readonly string[]): string[] {
  const ended = lines.flatMap((line) => (/^(?:try )?end /.test(line) ? line.split(/[\s,]+/) : []));
  return lines.map((line) =>
    line.replace(/ as ([\w-]+)$/, (all, label: string) => (ended.includes(label) ? all : '')),
  );
}

/** A sleep in the unit `timeouts` stays as it is. */
function withJoinedSleeps(lines: readonly string[]): string[] {
  const msOf = (line = ''): number => {
    const [, amount, unit] = /^sleep ([\d.]+)(m?s)$/.exec(line) ?? [];
    return Number(amount) * (unit === 's' ? 1_000 : 1);
  };
  const joined: string[] = [];
  for (const line of lines) {
    const ms = msOf(joined.at(-1)) + msOf(line);
    if (Number.isNaN(ms)) joined.push(line);
    else joined.splice(-1, 1, `sleep ${duration(ms)}`);
  }
  return joined;
}

/** Writes a time with two significant digits. */
export function duration(ms: number): string {
  const rounded = Math.round(Number(ms.toPrecision(2)));
  return rounded < 1_000 ? `${rounded}ms` : `${rounded / 1_000}s`;
}

/** Returns their numbers, from 1. */
function uselessLines({ lines, nodes }: Draft): number[] {
  try {
    const { actions } = parseScenario(lines.join('\n'), { nodes });
    const effects = new Effects();
    return actions
      .filter(
        (action, at) =>
          effects.add(action, action.isOptional) !== undefined ||
          (action.kind === 'let' && isUselessName(action, actions.slice(0, at), actions.slice(at + 1))),
      )
      .map(({ line }) => line);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return error.problems.map(({ line = 1 }) => line);
  }
}

function isUselessName(
  { name, selector, isOptional }: Extract<ScenarioLine, { kind: 'let' }>,
  earlier: readonly ScenarioLine[],
  later: readonly ScenarioLine[],
): boolean {
  const needsEvent = isOptional && (selector === 'sender' || selector === 'receiver');
  if (needsEvent && earlier.findLast(({ kind }) => kind !== 'let')?.kind !== 'wait') return true;
  return !later.some((action) => uses(action, name));
}

function uses(action: ScenarioLine, name: string): boolean {
  const lists = action.kind === 'let' ? [action.except ?? ''] : nodesOf(action);
  return lists.some((nodes) => nodes.split('+').includes(name));
}

/** A name disappears with its last use, so its line need not be tried. */
const nameLine = /^(?:try )?let /;
/** Without a fault, its end disappears too. And while the sleeps stay, the clients write as much data as before. */
const nameEndOrSleep = /^(?:try )?(?:let |sleep |end\b|(?:heal|restart|resume|start-clients)$)/;
/** The lines that each pass of delta debugging leaves alone. The first pass has few items, and so is quick. */
export const sparedLines = [nameEndOrSleep, nameLine];

/** Returns the positions of the other lines. */
export function removable({ lines }: Draft, spared: RegExp): number[] {
  return lines.flatMap((line, at) => (spared.test(line) ? [] : at));
}

export function keeping(draft: Draft, spared: RegExp, kept: readonly number[]): Draft {
  return repaired({
    ...draft,
    lines: draft.lines.filter((line, at) => spared.test(line) || kept.includes(at)),
  });
}

export function withFewerNodes(draft: Draft): Draft[] {
  return [votersMin, draft.nodes - 2, draft.nodes - 1]
    .filter((nodes) => nodes >= votersMin && nodes < draft.nodes)
    .map((nodes) => repaired({ ...draft, nodes }));
}

/** The number of operations in `send`, or of messages in `drop`, `hold` and `repeat`. */
const count = /(?<=^(?:try )?(?:send|drop|hold|repeat) )\d+/;

/** Yields the draft with a lower rate, or with a smaller count in one line. */
export function* withLessLoad(draft: Draft): Generator<Draft> {
  const { lines, rate = rateByDefault } = draft;
  if (rate > rateByDefault) yield { ...draft, rate: undefined };
  if (rate > 4 * rateByDefault) yield { ...draft, rate: Math.ceil(rate / 4) };
  for (const [at, line] of lines.entries()) {
    const now = Number(count.exec(line)?.[0] ?? 1);
    for (const fewer of now > 1 ? [1, Math.ceil(now / 2)] : [])
      yield { ...draft, lines: lines.with(at, line.replace(count, String(fewer))) };
  }
}

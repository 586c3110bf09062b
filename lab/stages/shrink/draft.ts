/** A scenario while it is being shrunk, and the edits that make it smaller. */
import { rateByDefault } from '../../formats/plan/scenario/scenario-file.ts';
import { Effects } from '../../scenario/effects.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import { nodesOf } from '../../scenario/actions/action.ts';
import { endingVerbs } from '../../scenario/actions/endings.ts';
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
/** Any length would do for the unit `timeouts`, because only texts leave this file. */
const timeoutMs = 1_000;

export function textOf({ lines, ...settings }: Draft): string {
  return withSettings(lines.join('\n'), settings);
}

/** Returns the action of each line. */
export function actionsOf({ lines, nodes }: Draft): readonly ScenarioLine[] {
  return parseScenario(lines.join('\n'), { nodes, timeoutMs, onNoEffect: () => undefined }).actions;
}

/** Drops the lines that an edit has left invalid or without effect, such as a `heal` whose fault is gone. */
export function repaired(draft: Draft): Draft {
  let { lines } = draft;
  while (lines.length > 0) {
    const useless = uselessLines({ ...draft, lines });
    if (useless.length === 0)
      return { ...draft, lines: withJoinedSleeps(withoutUnusedLabels(actionsOf({ ...draft, lines }))) };
    lines = lines.filter((_, at) => !useless.includes(at + 1));
  }
  return { ...draft, lines: [onlyClients] };
}

function withoutUnusedLabels(actions: readonly ScenarioLine[]): ScenarioLine[] {
  const ended = actions.flatMap((action) => (action.kind === 'end' ? (action.labels ?? []) : []));
  return actions.map((action) =>
    action.kind === 'inject' && action.label !== undefined && !ended.includes(action.label)
      ? { ...action, text: action.text.replace(new RegExp(` as ${action.label}$`), '') }
      : action,
  );
}

/** Returns the lines, with each series of sleeps as one. The unit `timeouts` must still scale, so it joins no other. */
function withJoinedSleeps(actions: readonly ScenarioLine[]): string[] {
  const joined: string[] = [];
  let slept = { unit: '', ms: 0 };
  for (const action of actions) {
    const unit = action.kind !== 'sleep' ? '' : action.text.includes('timeout') ? 'timeouts' : 'ms';
    const ms = action.kind === 'sleep' ? action.ms : 0;
    if (unit !== '' && unit === slept.unit) {
      slept.ms = rounded(slept.ms + ms);
      joined.splice(
        -1,
        1,
        `sleep ${unit === 'ms' ? duration(slept.ms) : `${slept.ms / timeoutMs} timeouts`}`,
      );
    } else {
      slept = { unit, ms };
      joined.push(action.text);
    }
  }
  return joined;
}

/** Keeps two significant digits. */
function rounded(ms: number): number {
  return Math.round(Number(ms.toPrecision(2)));
}

export function duration(ms: number): string {
  return rounded(ms) < 1_000 ? `${rounded(ms)}ms` : `${rounded(ms) / 1_000}s`;
}

/** Returns the numbers, from 1, of the lines that are invalid or have no effect. */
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

/** Selects the lines that an edit leaves alone. */
type Spared = (action: ScenarioLine) => boolean;

/** A name disappears with its last use, so its line need not be tried. */
const isName: Spared = ({ kind }) => kind === 'let';

/** Whether the line only ends faults, and so disappears with them. With nodes, `restart` can also kill. */
const isEnding: Spared = (action) =>
  action.kind === 'end' || (action.kind in endingVerbs && nodesOf(action).length === 0);

/**
 * What each pass of delta debugging spares. The first pass has few items, and so is quick. While its sleeps stay, the
 * clients write as much data as before.
 */
export const sparedLines: readonly Spared[] = [
  (action) => isName(action) || isEnding(action) || action.kind === 'sleep',
  isName,
];

/** Returns the positions of the lines that are not spared. */
export function removable(draft: Draft, spared: Spared): number[] {
  return actionsOf(draft).flatMap((action, at) => (spared(action) ? [] : at));
}

export function keeping(draft: Draft, spared: Spared, kept: readonly number[]): Draft {
  const lines = actionsOf(draft).flatMap((action, at) =>
    spared(action) || kept.includes(at) ? action.text : [],
  );
  return repaired({ ...draft, lines });
}

export function withFewerNodes(draft: Draft): Draft[] {
  return [votersMin, draft.nodes - 2, draft.nodes - 1]
    .filter((nodes) => nodes >= votersMin && nodes < draft.nodes)
    .map((nodes) => repaired({ ...draft, nodes }));
}

/** Returns the number of operations or messages that follows the verb, or 1 if the line has none. */
export function countOf(action: ScenarioLine): number {
  const messages =
    action.kind === 'inject' && action.fault.kind === 'message' ? action.fault.upTo : undefined;
  const count = action.kind === 'send' ? action.count : (messages ?? 1);
  return action.text.includes(`${action.verb} ${count} `) ? count : 1;
}

export function withCount(action: ScenarioLine, count: number): string {
  return action.text.replace(`${action.verb} ${countOf(action)}`, `${action.verb} ${count}`);
}

/** Yields the draft with a lower rate, or with a smaller count in one line. */
export function* withLessLoad(draft: Draft): Generator<Draft> {
  const { lines, rate = rateByDefault } = draft;
  if (rate > rateByDefault) yield { ...draft, rate: undefined };
  if (rate > 4 * rateByDefault) yield { ...draft, rate: Math.ceil(rate / 4) };
  for (const [at, action] of actionsOf(draft).entries()) {
    const count = countOf(action);
    for (const fewer of count > 1 ? [1, Math.ceil(count / 2)] : [])
      yield { ...draft, lines: lines.with(at, withCount(action, fewer)) };
  }
}

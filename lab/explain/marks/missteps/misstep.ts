/** A turn in which a node departs from Figure 2, and the ways to find its line. */
import type { SourceLine, StateChange } from '../../../formats/recording/program-run.ts';
import { isSameLine } from '../../../formats/recording/recording.ts';
import type { SourceAction } from '../action.ts';
import { handled } from '../handled-request.ts';
import { codeAt, declarationOf, functionAt, isSignificant } from '../source-lines.ts';
import { changesIn, type CourseRun, type Turn } from './course-run.ts';

export interface Misstep extends Omit<SourceAction, 'atNs'> {
  readonly turn: Turn;
}

/** Checks one turn. The misstep may be an earlier one, of any node, whose effect shows only now. */
export type Audit = (turn: Turn, run: CourseRun) => Misstep | undefined;

export function atLine(turn: Turn, at: SourceLine | undefined, did: string): Misstep | undefined {
  return at && { turn, at, did };
}

export function atChange(
  turn: Turn,
  change: Pick<StateChange, 'stack'> | undefined,
  did: string,
  decision?: RegExp,
): Misstep | undefined {
  const at = change?.stack?.frames[0];
  return at && { turn, at, did, stack: change.stack, decision };
}

export function atLogChange(turn: Turn, run: CourseRun, did: string): Misstep | undefined {
  const changes = changesIn(turn, 'log');
  const cut = changes.find(({ from = '', to }) => Number.parseInt(to) < Number.parseInt(from));
  return (
    atChange(turn, cut ?? changes.at(-1), did) ??
    atLine(turn, turn.writes.find(({ path }) => path[0] === run.logField)?.at, did)
  );
}

/** Marks the line at which the turn's handler accepted or rejected its request. */
export function inHandler(turn: Turn, run: CourseRun, did: string): Misstep | undefined {
  const request = turn.answered ?? turn.handling.at(-1);
  const turns = run
    .turnsOf(turn.node, turn)
    .filter(({ handling }) => handling.some((each) => each === request));
  const blocks = turns.flatMap(({ lines }) => lines.map((at) => ({ ...at, endLine: at.line })));
  const asked = turns[0]?.step;
  const [action] = handled(asked && { ...asked, blocks, response: turn.step?.response }, run.sources);
  return atLine(
    turns.findLast(({ lines }) => lines.some((at) => isSameLine(at, action?.at))) ?? turn,
    action?.at,
    did,
  );
}

const buildsRequest = /(?:Args?|Request|Req)\w*\{|\.\w*(?:Term|Index) += /;

/** Marks the function that built a request, which is seldom the one that sends it. */
export function atRequest(
  turn: Turn,
  run: CourseRun,
  type: string | undefined,
  did: string,
): Misstep | undefined {
  const { stack } = turn.step?.sent.find(({ call }) => call.type === type) ?? {};
  const frames = [...(stack?.frames ?? []), stack?.createdAt ?? []].flat();
  return atChange(turn, { stack: stack && { ...stack, frames } }, did, buildsRequest);
}

/** `Make` runs before any write is recorded, so its state is shown at the skeleton's function that restores it. */
export function atRestart(turn: Turn, { sources }: CourseRun, did: string): Misstep | undefined {
  return atLine(turn, declarationOf(sources, /^readPersist$/) ?? declarationOf(sources, /^Make$/), did);
}

/** Marks the last condition that the turn tested in the function that has run the most of its lines. */
export function atLastCondition(turn: Turn, { sources }: CourseRun, did: string): Misstep | undefined {
  const ran = turn.lines.filter((at) => isSignificant(codeAt(sources, at)));
  const [lines = []] = [...Map.groupBy(ran, (at) => functionAt(sources, at)?.name).values()].toSorted(
    (a, b) => b.length - a.length,
  );
  const inOrder = lines.toSorted((a, b) => a.line - b.line);
  return atLine(turn, inOrder.findLast((at) => /\bif /.test(codeAt(sources, at))) ?? inOrder.at(-1), did);
}

/**
 * Blames the assignment whose value a restart has lost, unless the node saved its state after it.
 * @param assigned the turn of the assignment
 */
export function lostInRestart(
  restart: Turn,
  run: CourseRun,
  assigned: Turn | undefined,
  variable: string,
  what: string,
): Misstep | undefined {
  const change = changesIn(assigned, variable).at(-1);
  const isUnsaved = assigned !== undefined && !isSavedAfter(assigned, change, restart, run);
  return (
    (isUnsaved ? atChange(assigned, change, `did not save ${what}, and lost it in a restart`) : undefined) ??
    atRestart(restart, run, `restarted without ${what}, although it had saved its state`)
  );
}

/** A recording does not order a turn's writes and flushes, so within the turn the source decides. */
function isSavedAfter(turn: Turn, change: StateChange | undefined, restart: Turn, run: CourseRun): boolean {
  const { sources } = run;
  const savesAfter =
    (frame: SourceLine) =>
    (at: SourceLine): boolean => {
      const call = at.line > frame.line ? /^(?:defer )?\w+\.persist/i : /^defer \w+\.persist/i;
      return (
        call.test(codeAt(sources, at)) && functionAt(sources, at)?.name === functionAt(sources, frame)?.name
      );
    };
  const later = run
    .turnsOf(turn.node, restart)
    .filter(({ index }) => index > turn.index && index < restart.index);
  return (
    later.some(({ outputs }) => outputs.some(({ kind }) => kind === 'disk')) ||
    (change?.stack?.frames ?? []).some((frame) => turn.lines.some(savesAfter(frame)))
  );
}

const readsResponse = /\.Success\b|\b(?:reply|resp\w*)\.\w*Term\b/;

/** Marks a write that follows from a follower's response. A write has no stack, so its caller is taken from the lines that ran. */
export function atResponse(
  turn: Turn,
  { sources }: CourseRun,
  at: SourceLine | undefined,
  did: string,
): Misstep | undefined {
  if (at === undefined || turn.received?.voteGranted !== undefined) return atLine(turn, at, did);
  const { name, code = [] } = functionAt(sources, at) ?? {};
  const caller = turn.lines.find(
    (line) =>
      codeAt(sources, line).includes(`.${name}(`) &&
      functionAt(sources, line)?.code.some((text) => readsResponse.test(text)),
  );
  return atLine(turn, code.some((text) => readsResponse.test(text)) ? at : (caller ?? at), did);
}

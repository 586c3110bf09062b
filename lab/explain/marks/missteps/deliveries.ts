/** Finds why a node's applier has crashed, or delivered a wrong entry. The applier only follows the state that it is given. */
import { codeAt, functionAt } from '../source-lines.ts';
import { deliveriesIn, type CourseRun, type Turn } from './course-run.ts';
import { atLine, atLogChange, atRestart, type Audit, type Misstep } from './misstep.ts';

/** Returns what has disturbed the applier since it last delivered an entry in order. */
export function disturbedApplier(crash: Turn, run: CourseRun): Misstep | undefined {
  const own = run.turnsOf(crash.node, crash);
  const start = own.findLast(({ input }) => input.kind === 'start');
  const life = own.filter(({ index }) => index >= (start?.index ?? 0));
  const nameAt = (at: Turn['writes'][number]['at']): string | undefined =>
    at && functionAt(run.sources, at)?.name;
  const deliveries = life.flatMap((turn) => deliveriesIn(turn).map((each) => ({ ...each, turn })));
  const appliers = new Set(
    run.turns
      .flatMap(deliveriesIn)
      .flatMap(({ command, at }) => (command === undefined ? [] : (nameAt(at) ?? []))),
  );
  const panicked = nameAt(crash.exception?.at);
  if (panicked !== undefined && !appliers.has(panicked)) return undefined;
  const earlier = panicked === undefined ? deliveries.slice(0, -1) : deliveries;
  const last = earlier.at(-1);
  if (
    last !== undefined &&
    last.command === undefined &&
    last.at !== undefined &&
    !appliers.has(nameAt(last.at) ?? '')
  )
    return atLine(
      last.turn,
      last.at,
      `delivered the snapshot of index ${last.index} here, in no order with the entries`,
    );
  const since = life.filter(({ index }) => index >= (last?.turn.index ?? 0));
  const moves = since.flatMap((turn) =>
    turn.writes.flatMap((write) =>
      /applied/i.test(write.path.at(-1) ?? '') && write.at !== undefined ? { ...write, turn } : [],
    ),
  );
  const moved = moves.findLast(({ at }) => !appliers.has(nameAt(at) ?? ''));
  if (moved !== undefined)
    return atLine(
      moved.turn,
      moved.at,
      `set ${moved.path.at(-1)} to ${JSON.stringify(moved.value)}, outside the function that applies entries`,
    );
  if (last === undefined && start !== undefined && start.snapshotIndex > 0)
    return (
      (crash.exception?.message.includes('no snapshot') === true ? unsavedSnapshot(start, run) : undefined) ??
      atRestart(start, run, 'restarted, and did not go on where its snapshot ends')
    );
  const installed = since.findLast(
    ({ handling, log, previous }) =>
      handling.some(({ type }) => type === 'InstallSnapshot') && log !== previous?.log,
  );
  return last?.command === undefined
    ? undefined
    : installed && atLogChange(installed, run, 'installed a snapshot, which the next entry overtook');
}

/** Blames a later `Save` that has erased the snapshot, or else the code that took it. */
function unsavedSnapshot(restart: Turn, run: CourseRun): Misstep | undefined {
  const own = run.turnsOf(restart.node, restart);
  const since = own.filter(({ snapshotIndex }) => snapshotIndex === restart.snapshotIndex);
  const erasure = ({ lines }: Turn) => lines.find((at) => /\.Save\(.*\bnil\)/.test(codeAt(run.sources, at)));
  const erased = since.find((turn) => erasure(turn) !== undefined);
  if (erased !== undefined)
    return atLine(erased, erasure(erased), 'saved its state without its snapshot, which erased it');
  const compaction = since.find(({ log, previous }) => log !== previous?.log);
  return (
    compaction && atLogChange(compaction, run, 'compacted its log, and had no saved snapshot after a restart')
  );
}

/** An entry that a snapshot has replaced is no longer in the log, so the applier reads another one in its place. */
export const appliesReplacedEntry: Audit = (turn, run) => {
  const { snapshotIndex = 0 } = turn.previous ?? {};
  const entry = deliveriesIn(turn).find(
    ({ index, command }) => command !== undefined && index <= snapshotIndex,
  );
  if (entry === undefined) return undefined;
  const since = run.turnsOf(turn.node, turn).filter((each) => each.snapshotIndex === snapshotIndex);
  const did = `and then applied entry ${entry.index}, which its snapshot covers`;
  const restart = since.findLast(({ input }) => input.kind === 'start');
  if (restart !== undefined) return atRestart(restart, run, `restarted, ${did}`);
  const compaction = since.find(({ log, previous }) => log !== previous?.log);
  return compaction && atLogChange(compaction, run, `compacted its log, ${did}`);
};

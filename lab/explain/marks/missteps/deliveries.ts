/** Finds why a node's applier has crashed, or delivered a wrong entry. The applier only follows the state that it is given. */
import type { SourceLine } from '../../../formats/recording/recording.ts';
import { codeAt, functionAt, lastLineIn } from '../source-lines.ts';
import { deliveriesIn, type CourseRun, type Turn } from './course-run.ts';
import { atLine, atLogChange, atRestart, type Audit, type Misstep } from './misstep.ts';

const changesLog = ({ log, previous }: Turn): boolean => log !== previous?.log;

/** Returns a test for whether a line is in a function that delivers entries, itself or through a helper. */
function applierLines({ applied, sources }: CourseRun): (at: SourceLine) => boolean {
  const frames = applied.flatMap(({ kind, stack }) => (kind === 'entry' ? (stack?.frames ?? []) : []));
  const names = new Set(frames.flatMap((frame) => functionAt(sources, frame)?.name ?? []));
  return (at) => names.has(functionAt(sources, at)?.name ?? '');
}

/** The lab's service exits only when the entry is delivered. */
export function wrongStartIndex(crash: Turn, run: CourseRun): Misstep | undefined {
  const [, index] = /Start returned index (\d+)/.exec(crash.exception?.message ?? '') ?? [];
  if (index === undefined) return undefined;
  const inStart = ({ lines }: Turn): SourceLine | undefined =>
    lastLineIn(
      run.sources,
      /^Start$/,
      lines.filter((at) => /\breturn\b/.test(codeAt(run.sources, at))),
    );
  const turn = run.turnsOf(crash.node, crash).findLast((each) => inStart(each) !== undefined);
  return (
    turn &&
    atLine(turn, inStart(turn), `returned the index ${index} for a command that it applied at another`)
  );
}

/** Returns what has disturbed the applier since its last delivery in order. Any other panic is its own cause. */
export function disturbedApplier(crash: Turn, run: CourseRun): Misstep | undefined {
  const isOfApplier = applierLines(run);
  const panic = crash.exception?.at;
  if (panic !== undefined && !isOfApplier(panic)) return undefined;
  const own = run.turnsOf(crash.node, crash);
  const life = own.slice(own.findLastIndex(({ input }) => input.kind === 'start'));
  const deliveries = life.flatMap((turn) => deliveriesIn(turn).map((each) => ({ ...each, turn })));
  const last = deliveries.at(panic === undefined ? -2 : -1);
  if (last === undefined)
    return movedCursor(life, isOfApplier) ?? (life[0] && wrongStart(life[0], crash, run));
  const { turn, at, index, command } = last;
  if (command === undefined && at !== undefined && !isOfApplier(at))
    return atLine(turn, at, `delivered the snapshot of index ${index} here, in no order with the entries`);
  const since = life.slice(life.indexOf(turn));
  return (
    movedCursor(since, isOfApplier) ?? (command === undefined ? undefined : overtakenSnapshot(since, run))
  );
}

function movedCursor(turns: readonly Turn[], isOfApplier: (at: SourceLine) => boolean): Misstep | undefined {
  return turns
    .flatMap((turn) =>
      turn.writes.flatMap(({ path, value, at }) => {
        const name = path.at(-1) ?? '';
        const did = `set ${name} to ${JSON.stringify(value)}, outside the function that applies entries`;
        return /applied/i.test(name) && at !== undefined && !isOfApplier(at) ? { turn, at, did } : [];
      }),
    )
    .at(-1);
}

function overtakenSnapshot(turns: readonly Turn[], run: CourseRun): Misstep | undefined {
  const installed = turns.findLast(
    (turn) => changesLog(turn) && turn.handling.some(({ type }) => type === 'InstallSnapshot'),
  );
  return installed && atLogChange(installed, run, 'installed a snapshot, which the next entry overtook');
}

function wrongStart(start: Turn, crash: Turn, run: CourseRun): Misstep | undefined {
  if (start.snapshotIndex === 0) return undefined;
  // The words are those of `exitWithoutSnapshot` in the bridge.
  const hasNoSnapshot = crash.exception?.message.includes('had no snapshot') === true;
  return (
    (hasNoSnapshot ? unsavedSnapshot(start, run) : undefined) ??
    atRestart(start, run, 'restarted, and did not go on where its snapshot ends')
  );
}

/** Blames a later `Save` that has erased the snapshot, or else the code that took it. */
function unsavedSnapshot(restart: Turn, run: CourseRun): Misstep | undefined {
  const own = run.turnsOf(restart.node, restart);
  const since = own.filter(({ snapshotIndex }) => snapshotIndex === restart.snapshotIndex);
  const erasure = ({ lines }: Turn) => lines.find((at) => /\.Save\(.*\bnil\)/.test(codeAt(run.sources, at)));
  const erased = since.find((turn) => erasure(turn) !== undefined);
  if (erased !== undefined)
    return atLine(erased, erasure(erased), 'saved its state without its snapshot, which erased it');
  const compaction = since.find(changesLog);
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
  const compaction = since.find(changesLog);
  return compaction && atLogChange(compaction, run, `compacted its log, ${did}`);
};

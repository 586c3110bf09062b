/** Chooses the line of a key-value service at which to start reading. The line never decides a verdict. */
import { recordedSources } from '../../../explain/marks/source-lines.ts';
import type { Mark, Recording } from '../../../formats/recording/recording.ts';
import { backgroundKey, clerksId, describeResult } from '../../clocked/clerks/clerk-call.ts';
import type { Harm } from '../../clocked/harm.ts';
import type { ClockedRun } from '../../clocked/run-clocked.ts';
import { isOfRaft, type Layer } from '../layer.ts';
import { markHarm } from '../mark-harm.ts';
import { markRaft, type IsRaftCode } from './in-raft.ts';
import { returnLine } from './in-clerk.ts';
import { oversizedState } from './in-snapshot.ts';
import { causeOfStall } from './no-result.ts';
import { ServiceCode } from './service-code.ts';
import { ServiceRun, type SuspectLine } from './service-run.ts';
import { causeOfResult } from './wrong-result.ts';

type Replay = Pick<ClockedRun, 'trace' | 'calls' | 'performed'> & { readonly harm: Harm };

/** @param layer the one at fault, as far as it is known */
export function markService(
  recording: Recording,
  replay: Replay,
  isRaftCode: IsRaftCode,
  layer: Layer | undefined,
): Mark | undefined {
  const { harm, trace } = replay;
  if (harm.isInRaft === true || isOfRaft(layer)) {
    const hasOwnLine = harm.isInRaft === true || trace.deadlocks.length > 0;
    const mark = hasOwnLine
      ? undefined
      : markRaft(recording, replay, isRaftCode, harm.kind !== 'no-progress');
    return mark ?? markHarm(recording, harm, trace.deadlocks[0]);
  }
  const isOpen = layer !== 'service' && harm.kind !== 'crash';
  return (
    (isOpen ? markRaft(recording, replay, isRaftCode, false) : undefined) ??
    markInService(recording, replay, isRaftCode)
  );
}

/** The mark has no line if the evidence leads to none in the service. */
function markInService(recording: Recording, replay: Replay, isRaftCode: IsRaftCode): Mark | undefined {
  const own = recording.sources.filter((source) => !isRaftCode(source));
  const code = new ServiceCode(recordedSources(own));
  const run = new ServiceRun(recording, replay.calls, code);
  const { event = run.events.length - 1, at, did, values = [] } = suspectOf(run, replay) ?? {};
  const node = run.events[event]?.node;
  if (node === undefined) return undefined;
  const [line] = code.own([at]);
  return {
    event,
    at: line && { file: line.file, line: line.line },
    values,
    reason: did === undefined || node === clerksId ? did : `${node} ${did}`,
  };
}

function suspectOf(run: ServiceRun, { harm, trace }: Replay): SuspectLine | undefined {
  if (harm.kind === 'crash') {
    const event = run.events.findIndex(({ exception }) => exception !== undefined);
    // An exit has no stack.
    const exit = run
      .ran(run.events[event]?.node ?? '', event)
      .find(({ text }) => /\b(?:Exit|Fatal\w*)\(/.test(text));
    const [at = exit] = run.code.own(trace.crashes[0]?.stack?.frames ?? []);
    return event < 0 ? undefined : { event, at, did: 'crashed' };
  }
  if (harm.kind === 'no-progress') {
    const pending = run.calls.find(
      ({ input, result }) => result === undefined && input.key !== backgroundKey,
    );
    return causeOfStall(run, trace, pending, harm.witness?.node);
  }
  if (harm.kind === 'too-large')
    return oversizedState(run, harm.witness?.node ?? '', harm.seen.includes('has a snapshot of'));
  const returned = run.calls
    .filter(({ result }) => result !== undefined)
    .toSorted((a, b) => a.return - b.return);
  const wrong = returned.findLast((call) => harm.seen.includes(describeResult(call))) ?? returned.at(-1);
  if (harm.kind === 'needless-maybe' && wrong?.returned !== undefined)
    return { event: wrong.returned, at: returnLine(run, wrong), did: describeResult(wrong) };
  return wrong && causeOfResult(run, wrong);
}

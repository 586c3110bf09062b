/** Finds the line at which a server lost a part of its state in a snapshot or a restart. */
import {
  calls,
  decodes,
  encodes,
  mentions,
  readsApplyMsg,
  type CodeLine,
  type ServiceFunction,
} from './service-code.ts';
import { leavesOf, type KeyedChange, type ServiceRun, type SuspectLine } from './service-run.ts';

const emptyMap = /[=:]\s*(?:make\(|map\[)/;

/** Returns the events up to `end` in which a server restarted, or in which its applier got a snapshot. */
export function loadsOf(run: ServiceRun, server: string, end: number): number[] {
  const first = run.events.findIndex(({ node }) => node === server);
  const hasSnapshot = run.events.some(
    ({ lines }, at) => at < end && run.code.own(lines).some(({ text }) => encodes.test(text)),
  );
  const installs = (event: number): boolean =>
    run.ran(server, event).some(({ text }) => decodes.test(text) || /\.Snapshot(?:Index\b|\))/.test(text));
  const start = run.startOf(server, end);
  return run.events.flatMap(({ node, input }, event) => {
    if (!hasSnapshot || node !== server || event <= first || event < start || event > end) return [];
    const isInstall = input.kind === 'request' && /snap/i.test(JSON.stringify(input.message.type));
    return event === start || isInstall || installs(event) ? event : [];
  });
}

/**
 * @param loads see `loadsOf`
 * @param lost a change that the server lacks afterwards
 */
export function lostState(
  run: ServiceRun,
  server: string,
  loads: readonly number[],
  lost: KeyedChange | undefined,
): SuspectLine | undefined {
  const { code, events } = run;
  const { map: field, path = [] } = lost ?? {};
  const last = loads.at(-1);
  if (last === undefined) return undefined;
  const names = (each: ServiceFunction): boolean => each.lines.some((line) => mentions(line, field));
  const event =
    loads.findLast((each) => run.ran(server, each).some(({ text }) => decodes.test(text))) ?? last;
  const ran = run.ran(server, event);
  const isStart = events[event]?.input.kind === 'start';
  const what = field ?? 'its state';
  const found = (at: CodeLine | undefined, did: string): SuspectLine => ({ event, at, did });

  const decoding = ran.filter(({ text }) => decodes.test(text));
  const decode = decoding.find(({ owner }) => names(owner)) ?? decoding[0];
  if (
    decode === undefined ||
    (event < last && events[last]?.input.kind !== 'start' && !isInstalled(run, server, event, last))
  )
    return unloaded(run, server, last);
  const restoring = ran.filter((line) => code.calledBy([line]).has(decode.owner));
  const isReset = (line: CodeLine): boolean =>
    mentions(line, field) &&
    emptyMap.test(line.text) &&
    restoring.some((before) => before.owner === line.owner && before.line < line.line);
  const isEmpty = run.events[event]?.writes
    .flatMap(leavesOf)
    .every((leaf) => !leaf.path.slice(0, -1).includes(what));
  const reset = isStart && isEmpty === true ? ran.find(isReset) : undefined;
  if (reset !== undefined) return found(reset, `replaced ${what} after it had loaded its snapshot`);

  // No snapshot is taken while a server starts.
  const running = events.slice(0, event).flatMap(({ input, lines }) => (input.kind === 'start' ? [] : lines));
  const encoding = [...new Set(code.own(running))].filter(({ text }) => encodes.test(text));
  const encode = encoding.find(({ owner }) => names(owner)) ?? encoding[0];
  if (encode === undefined) return found(decode, `loaded a snapshot, and then lacked a part of ${what}`);
  // A local variable of the same name restores nothing, and neither does an empty map.
  const holders = path.slice(0, path.indexOf(what) + 1);
  const restores = ({ text }: CodeLine): boolean =>
    !emptyMap.test(text) &&
    [...text.matchAll(/\.(\w+)(?![\w.(])|(\w+):(?!=)/g)].some(([, selected, key]) =>
      holders.includes(selected ?? key ?? ''),
    );
  const isRestored = [decode, ...restoring].some(({ owner }) => owner.lines.some(restores));
  if (names(encode.owner) && !isRestored) return found(decode, `loaded a snapshot without restoring ${what}`);
  // A snapshot that is taken in a new goroutine may have another state than its index says.
  const late = code
    .matching(/^go /)
    .find((line) => calls(line, encode.owner) && readsApplyMsg.test(line.text));
  const at = late ?? encode;
  const saved = events.findLastIndex(({ lines }, index) => index < event && code.own(lines).includes(at));
  return {
    event: saved < 0 ? event : saved,
    at,
    did: `saved a snapshot, after which ${server} lacked a part of ${what}`,
  };
}

/** Whether the applier has not seen a snapshot since the server started, or has decoded one. */
function isInstalled(run: ServiceRun, server: string, decoded: number, request: number): boolean {
  return (
    run.events[decoded]?.input.kind !== 'start' ||
    run.ran(server, request).every(({ text }) => !readsApplyMsg.test(text))
  );
}

/** Returns the line that should have loaded a snapshot: the start of the Raft, or the applier's test for one. */
function unloaded(run: ServiceRun, server: string, event: number): SuspectLine {
  const ran = run.ran(server, event);
  if (run.events[event]?.input.kind === 'start')
    return {
      event,
      at: ran.find(({ text }) => text.includes('.Make(')),
      did: 'restarted without loading its snapshot',
    };
  const at = ran.find(({ text }) => text.includes('.SnapshotValid')) ?? run.code.matching(readsApplyMsg)[0];
  return { event, at, did: 'got a snapshot from the leader, and did not load it' };
}

/** Returns the line that encodes a snapshot if that is too large, and otherwise the one that decides to take it. */
export function oversizedState(
  run: ServiceRun,
  server: string,
  isSnapshotTooLarge: boolean,
): SuspectLine | undefined {
  const ran = run.ran(server, 0, run.events.length);
  const decides = /\b(?:RaftStateSize|PersistBytes|Size)\(|\bif .*maxraftstate/i;
  const [at] = [isSnapshotTooLarge ? encodes : decides, /\.Snapshot\(/, readsApplyMsg].flatMap((pattern) =>
    ran.filter(({ text }) => pattern.test(text)),
  );
  const did = isSnapshotTooLarge ? 'encoded its snapshot' : 'decided whether to take a snapshot';
  return at && run.lastRun(server, at, did);
}

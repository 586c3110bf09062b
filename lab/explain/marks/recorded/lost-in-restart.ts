/** Finds durable state that a restart has changed: at the write that did not reach the disk, or else in the recovery. */
import { fieldsAfter, lastWrite, writesBetween } from '../../../formats/recording/fields.ts';
import type { Caused, FieldPath, Output, Value, Write } from '../../../formats/recording/recording.ts';
import { formatPath } from '../../../formats/recording/values.ts';
import { blockingCondition } from './branches.ts';
import type { Code } from './code.ts';
import { calls, voteIn, type LineInEvent, type Suspect, type RecordedTransition } from './transitions.ts';

export function lostInRestart(transitions: readonly RecordedTransition[], code: Code): Suspect | undefined {
  const durable = [
    ...code.behindStatus('term', 'lastLogIndex'),
    ...transitions.flatMap((transition) => voteIn(transition)?.path[0] ?? []),
  ];
  let life: RecordedTransition[] = [];
  for (const transition of transitions) {
    if (transition.input.kind === 'start') {
      const seen = untilLastMessage(life);
      const [path] = [...new Set(durable)].flatMap((name) => lostPart(name, seen, life, transition));
      if (path !== undefined) {
        const suspect = unsavedWrite(path, seen, transition.input.journal ?? [], code) ?? {
          transition,
          did: `restarted with another value of ${formatPath(path)} than it had before`,
          focus: recoveryOf(path, transition),
        };
        return { ...suspect, value: path, origins: originsOf(path, seen, life, transition) };
      }
      life = [];
    }
    life.push(transition);
  }
  return undefined;
}

/** Leaves out the changes after the node's last message. Nobody has relied on them, so a crash may undo them. */
function untilLastMessage(life: readonly RecordedTransition[]): RecordedTransition[] {
  const isMessage = ({ kind }: Output): boolean => kind !== 'disk';
  const last = life.findLast(({ outputs }) => outputs.some(isMessage));
  if (last === undefined) return [];
  // The plumbing sends a response after its handler has returned.
  const { position: end = Infinity } = last.response ? {} : (last.outputs.findLast(isMessage) ?? {});
  const writes = last.writes.filter(({ position = 0 }) => position <= end);
  return [...life.slice(0, life.indexOf(last)), { ...last, writes }];
}

/** Finds the field, or its first item, that differs. Any value that the field had after `seen` is right too. */
function lostPart(
  name: string,
  seen: readonly RecordedTransition[],
  life: readonly RecordedTransition[],
  start: RecordedTransition,
): FieldPath[] {
  const writesIn = (some: readonly RecordedTransition[]): Write[] =>
    some.flatMap(({ writes }) => writes.filter(({ path }) => path[0] === name));
  const valueAfter = (writes: readonly Write[]): Value => fieldsAfter(writes)[name] ?? null;
  const [earlier, restored] = [writesIn(seen), valueAfter(writesIn([start]))];
  const later = writesIn(life).slice(earlier.length);
  const differences = (count: number): Write[] =>
    writesBetween(valueAfter([...earlier, ...later.slice(0, count)]), restored, [name]);
  if (earlier.length === 0 || later.some((_, at) => differences(at + 1).length === 0)) return [];
  return differences(0)
    .map(({ path }) => path.slice(0, 2))
    .toSorted((a, b) => Number(a[1]) - Number(b[1]))
    .slice(0, 1);
}

/** Chooses the line that restored the wrong value, unless the field has kept its first one. */
function recoveryOf([name = '']: FieldPath, { writes }: RecordedTransition): Suspect['focus'] {
  const [first, ...later] = writes.filter(({ path }) => path[0] === name);
  const restored = later.findLast(({ position }) => position !== first?.position);
  return restored === undefined ? { lacks: [name] } : { computed: restored.position };
}

/** A value reaches the next life through its change, the record of that, any later rewrite of the journal, and the recovery. */
function originsOf(
  path: FieldPath,
  seen: readonly RecordedTransition[],
  life: readonly RecordedTransition[],
  start: RecordedTransition,
): LineInEvent[] {
  const lastOf = (
    some: readonly RecordedTransition[],
    find: (each: RecordedTransition) => Caused | undefined,
  ): LineInEvent[] =>
    some
      .flatMap((each) => {
        const { position } = find(each) ?? {};
        return position === undefined ? [] : { event: each.index, position };
      })
      .slice(-1);
  const onDisk =
    (operation: string) =>
    ({ outputs }: RecordedTransition) =>
      outputs.findLast((output) => output.kind === 'disk' && output.operation === operation);
  const change = lastOf(seen, ({ writes }) => lastWrite(writes, path));
  const since = life.filter(({ index }) => index >= (change[0]?.event ?? 0));
  return [
    ...change,
    ...lastOf(since.slice(0, 1), onDisk('append')),
    ...lastOf(since, onDisk('rewrite')),
    ...lastOf([start], ({ writes }) => lastWrite(writes, path.slice(0, 1))),
  ];
}

/** Finds the last change to a value, unless the journal has a record of it. */
function unsavedWrite(
  path: FieldPath,
  life: readonly RecordedTransition[],
  journal: readonly Value[],
  code: Code,
): Suspect | undefined {
  const transition = life.findLast(({ writes }) => lastWrite(writes, path));
  if (transition === undefined || transition.input.kind === 'start') return undefined;
  const { position = 0, value = {} } = lastWrite(transition.writes, path) ?? {};
  const did = `made a change to ${formatPath(path)} that the next restart lost`;
  // A cut needs a record of its own.
  const skipped = transition.writes.some((write) => write.value === undefined && write.path[0] === path[0])
    ? blockingCondition(code, transition.lines, calls.save, Infinity)
    : undefined;
  if (skipped !== undefined) return { transition, did, focus: { computed: skipped.position } };
  const kept = new Set(journal.map((record) => JSON.stringify(record)));
  const isSaved = life
    .slice(life.indexOf(transition))
    .flatMap(({ outputs }) => outputs.filter((output) => output.kind === 'disk'))
    .flatMap(({ operation, data = null }) => (operation === 'rewrite' ? data : [data]))
    .map((record) => JSON.stringify(record))
    // An entry may be stored in any form, but a term or a vote appears as it is.
    .some(
      (record) => kept.has(record) && (typeof value === 'object' || record.includes(JSON.stringify(value))),
    );
  if (isSaved) return undefined;
  const attempt = transition.outputs.findLast(
    (output) => output.kind === 'disk' && (output.position ?? 0) > position,
  );
  return {
    transition,
    did,
    focus: { computed: attempt?.position ?? position },
  };
}

/** Finds durable state that a restart has changed: at the write that did not reach the disk, or else in the recovery. */
import { fieldsAfter, lastWrite, writesBetween } from '../../../formats/recording/fields.ts';
import type { FieldPath, Value } from '../../../formats/recording/recording.ts';
import { formatPath } from '../../../formats/recording/values.ts';
import { blockingCondition } from './branches.ts';
import type { Code } from './code.ts';
import { calls, voteIn, type Suspect, type RecordedTransition } from './transitions.ts';

export function lostInRestart(transitions: readonly RecordedTransition[], code: Code): Suspect | undefined {
  const durable = [
    ...code.behindStatus('term', 'lastLogIndex'),
    ...transitions.flatMap((transition) => voteIn(transition)?.path[0] ?? []),
  ];
  let life: RecordedTransition[] = [];
  for (const transition of transitions) {
    if (transition.input.kind === 'start') {
      const [before, after] = [
        fieldsAfter(life.flatMap(({ writes }) => writes)),
        fieldsAfter(transition.writes),
      ];
      const [difference] = durable.flatMap((name) =>
        name in before ? firstDifference(before[name] ?? null, after[name] ?? null, name) : [],
      );
      if (difference !== undefined) {
        const { path } = difference;
        const did = `restarted with another value of ${formatPath(path)} than it had before`;
        const suspect = unsavedWrite(path, life, transition.input.journal ?? [], code) ?? {
          transition,
          did,
          focus: { lacks: path.slice(0, 1) },
        };
        return { ...suspect, value: path };
      }
      life = [];
    }
    life.push(transition);
  }
  return undefined;
}

/** Finds the field, or its first item, that differs. */
function firstDifference(before: Value, after: Value, name: string): { path: FieldPath }[] {
  const paths = writesBetween(before, after, [name]).map(({ path }) => ({ path: path.slice(0, 2) }));
  return paths.toSorted((a, b) => Number(a.path[1]) - Number(b.path[1])).slice(0, 1);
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

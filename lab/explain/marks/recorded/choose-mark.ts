/** Chooses where a reader should start in a recording that has each statement. No verdict depends on it. */
import type { RaftRuleName } from '../../../check/rules/rules.ts';
import { writesUntil } from '../../../formats/recording/fields.ts';
import type { FieldPath, Mark, Recording } from '../../../formats/recording/recording.ts';
import type { ExceededLimit } from '../../../formats/recording/program-run.ts';
import type { Sources } from '../source-lines.ts';
import { stackOf, type PositionedLine } from './branches.ts';
import { Code } from './code.ts';
import { focusLine } from './focus-line.ts';
import { firstIgnoredEvent } from './ignored-events.ts';
import { leadsOf } from './leads.ts';
import { suspectOf } from './suspects.ts';
import { transitionsOf, type Suspect, type RecordedTransition } from './transitions.ts';
import { namesBehind, pathOf, writesNamed } from './values.ts';

/** What the failure itself says. */
export interface Symptom {
  readonly node?: string | undefined;
  readonly rule?: RaftRuleName | undefined;
  /** The time of the message that proves a violation, if the test went on after it. */
  readonly atNs?: number | undefined;
  /** Set for an endless loop, or for a flood of requests. */
  readonly limit?: Pick<ExceededLimit, 'kind' | 'at'>;
}

const valuesMax = 3;

/** `action` says what the node did there. */
export function chooseMark(
  recording: Recording,
  sources: Sources,
  { node, rule, atNs = Infinity, limit }: Symptom,
): { readonly mark: Mark; readonly action: string } | undefined {
  const code = new Code(sources);
  const names = node === undefined ? new Set(recording.events.map((event) => event.node)) : [node];
  const nodes = [...names].map((name) => transitionsOf(recording, name));
  const earliest = (find: (transitions: RecordedTransition[]) => Suspect | undefined): Suspect | undefined =>
    nodes
      .flatMap((transitions) => find(transitions) ?? [])
      .toSorted((a, b) => a.transition.index - b.transition.index)[0];
  const suspect =
    earliest((transitions) => limit && repetition(transitions, limit)) ??
    earliest(crash) ??
    earliest(firstIgnoredEvent) ??
    nodes
      .flatMap(
        (transitions) =>
          suspectOf(
            transitions.filter((transition) => transition.atNs <= atNs),
            code,
            rule,
          ) ?? [],
      )
      .toSorted((a, b) => a.rank - b.rank || b.transition.index - a.transition.index)[0];
  if (suspect === undefined) return undefined;
  const { transition, did, value } = suspect;
  const line = focusLine(suspect, code);
  const at = transition.exception?.at ?? (line && { file: line.file, line: line.line });
  // The conditions of a recovery only distinguish the types of records.
  const isInformative = transition.exception === undefined && transition.input.kind !== 'start';
  const branch = isInformative && line?.held !== undefined ? `; this condition was ${line.held}` : '';
  const read = line === undefined ? [] : valuesOf(recording, code, transition, line);
  const values = (value === undefined ? read : [value, ...read.filter(([name]) => name !== value[0])]).slice(
    0,
    valuesMax,
  );
  return {
    mark: {
      event: transition.index,
      position: line?.position,
      at,
      values,
      leads: line && leadsOf(recording, code, suspect, line),
    },
    action: `${transition.node} ${did}${branch}`,
  };
}

/** Returns what the line read, what its callers read, and what the event had changed. Each value leads to another function. */
function valuesOf(
  recording: Recording,
  code: Code,
  { node, index, lines }: RecordedTransition,
  line: PositionedLine,
): FieldPath[] {
  const past = writesUntil(recording, node, { event: index, position: line.position });
  const writes = stackOf(lines, line).flatMap((each) => writesNamed(namesBehind(code, lines, each), past));
  const byFunction = Map.groupBy(
    [...writes, ...past.filter(({ event }) => event === index).toReversed()],
    ({ at }) => code.functionName(at),
  );
  // The reader already sees the line's own function.
  const own = code.functionName(line);
  return [...byFunction]
    .toSorted(([a], [b]) => Number(a === own) - Number(b === own))
    .map(([, same]) => same)
    .flatMap((same) => same.slice(0, 1).map(pathOf));
}

function repetition(
  transitions: readonly RecordedTransition[],
  { kind, at }: NonNullable<Symptom['limit']>,
): Suspect | undefined {
  if (kind === 'messages') {
    const transition = transitions.findLast(
      ({ sent, received }) => sent.length > 0 && received !== undefined,
    );
    return (
      transition && {
        transition,
        did: 'kept sending requests without a pause',
        focus: { decided: transition.sent[0]?.position },
      }
    );
  }
  const transition = transitions.findLast(({ input }) => input.kind !== 'stop');
  const position = transition?.lines.findLastIndex(({ file, line }) => file === at?.file && line === at.line);
  return transition && { transition, did: 'ran this line again and again', focus: { computed: position } };
}

function crash(transitions: readonly RecordedTransition[]): Suspect | undefined {
  const transition = transitions.find(({ exception }) => exception !== undefined);
  if (transition?.exception === undefined) return undefined;
  const {
    message,
    at,
    position = transition.lines.findLastIndex(({ line }) => line === at?.line),
  } = transition.exception;
  return { transition, did: `exited: ${message}`, focus: { computed: position } };
}

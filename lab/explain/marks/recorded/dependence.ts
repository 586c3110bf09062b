/** Follows what a line depended on, backwards through a recording: a dynamic slice, weighted by distance. */
import { writesUntil, type PastWrite } from '../../../formats/recording/fields.ts';
import type { ExecutedLine, Lead, Output, Recording } from '../../../formats/recording/recording.ts';
import { lineAt, linesBelow, stackOf, type PositionedLine } from './branches.ts';
import { membersIn, type Code } from './code.ts';
import type { LineInEvent } from './transitions.ts';
import { pathOf, sliceOf, textOf, writesNamed } from './values.ts';

export interface WeightedLead {
  readonly lead: Lead;
  readonly weight: number;
}

/** The factor by which each kind of edge changes the weight. bench/explanations measures the result. */
const factors = {
  caller: 0.5,
  /** From one statement of a function's slice to the one before it. */
  statement: 0.9,
  callee: 0.6,
  /** A predicate decides, whereas most other results are only looked up. */
  predicate: 3,
  writer: 0.8,
  /** From a writer or a sender to what it depended on in turn. */
  onward: 0.6,
};
/** A line with a lower weight is not followed. */
const weightMin = 0.2;

export function dependencesOf(recording: Recording, code: Code, from: LineInEvent): WeightedLead[] {
  const found: WeightedLead[] = [];
  const followed = new Map<string, number>();
  const follow = ({ event, position }: LineInEvent, weight: number): void => {
    const key = `${event} ${position}`;
    if (weight < weightMin || weight <= (followed.get(key) ?? 0)) return;
    followed.set(key, weight);
    for (const { lead, weight: factor } of directDependences(recording, code, { event, position })) {
      found.push({ lead, weight: weight * factor });
      const isElsewhere = lead.kind === 'writer' || lead.kind === 'sender';
      if (isElsewhere && lead.event !== undefined && lead.position !== undefined)
        follow({ event: lead.event, position: lead.position }, weight * factor * factors.onward);
    }
  };
  follow(from, 1);
  return found;
}

export function leadAt(kind: Lead['kind'], event: number, { file, line, position }: PositionedLine): Lead {
  return { kind, at: { file, line }, event, position };
}

export function writerOf(write: PastWrite): Lead[] {
  const { at, event, position } = write;
  return at === undefined ? [] : [{ kind: 'writer', at, event, position, path: pathOf(write) }];
}

/** Returns the line and its callers, the results and the fields that they used, and the sender of the event's message. */
function directDependences(recording: Recording, code: Code, moment: LineInEvent): WeightedLead[] {
  const { event, position } = moment;
  const { node = '', lines = [] } = recording.events[event] ?? {};
  const line = lineAt(lines, position);
  if (line === undefined) return [];
  const past = writesUntil(recording, node, moment);
  const stack = stackOf(lines, line);
  const used = (statement: PositionedLine): WeightedLead[] => {
    const called = stack.includes(statement) && statement !== line ? [] : calledFor(code, lines, statement);
    const results = called
      .filter(({ returned }) => returned !== undefined)
      .map((each) => ({
        lead: leadAt('result', event, each),
        weight:
          factors.callee ** (each.depth - statement.depth) *
          (typeof each.returned === 'boolean' ? factors.predicate : 1),
      }));
    const texts = new Set([statement, ...called].map((each) => textOf(code, each)));
    const writers = writesNamed(membersIn([...texts].join('\n')), past)
      .flatMap(writerOf)
      .map((lead) => ({ lead, weight: factors.writer }));
    return [...results, ...writers];
  };
  return [
    ...stack.flatMap((frame, distance) =>
      scaled(factors.caller ** distance, [
        { lead: leadAt('ran', event, frame), weight: 1 },
        ...sliceOf(code, lines, frame).flatMap((each, step) => scaled(factors.statement ** step, used(each))),
      ]),
    ),
    ...senderOf(recording, event).map((lead) => ({ lead, weight: factors.caller ** line.depth })),
  ];
}

export function scaled(factor: number, leads: readonly WeightedLead[]): WeightedLead[] {
  return leads.map(({ lead, weight }) => ({ lead, weight: weight * factor }));
}

/** Returns the lines that computed a value for a statement. A call whose result is not used computes none. */
function calledFor(code: Code, lines: readonly ExecutedLine[], statement: PositionedLine): PositionedLine[] {
  return statement.held === undefined && code.isOwnCall(statement) ? [] : linesBelow(lines, statement);
}

/** Finds the line that sent the message of an event. For a response of a test case, that is the node's own request. */
function senderOf({ events }: Recording, index: number): Lead[] {
  const { node, input } = events[index] ?? {};
  if (input?.kind !== 'request' && input?.kind !== 'response') return [];
  const { id, re } = input.message;
  const isSource = (sender: string, output: Output): boolean => {
    if (output.kind !== 'request' && output.kind !== 'response') return false;
    if (sender === node) return output.kind === 'request' && re !== undefined && output.message.id === re;
    const isSame = input.kind === 'request' ? output.message.id === id : output.message.re === re;
    return sender === input.peer && output.peer === node && output.kind === input.kind && isSame;
  };
  const event = events
    .slice(0, index)
    .findLastIndex((each) => each.outputs.some((output) => isSource(each.node, output)));
  const { node: sender = '', outputs = [], lines = [] } = events[event] ?? {};
  const line = lineAt(lines, outputs.find((output) => isSource(sender, output))?.position);
  return line === undefined ? [] : [leadAt('sender', event, line)];
}

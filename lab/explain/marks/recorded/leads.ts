/** Chooses the other functions to check: those on which the marked line depended most, or that ran beside it. */
import type { ExecutedLine, Lead, Recording } from '../../../formats/recording/recording.ts';
import { nameOf } from '../source-lines.ts';
import { handlerEnd, type PositionedLine } from './branches.ts';
import type { Code } from './code.ts';
import { dependencesOf, leadAt, scaled, writerOf, type WeightedLead } from './dependence.ts';
import type { LineInEvent, RecordedTransition, Suspect } from './transitions.ts';

export const leadsMax = 3;
/** Keeps the first function of one ranking from outweighing a function that is in several. */
const rankOffset = 2;
/** The weight of each kind of evidence, where a dependence of the marked line has up to 1. */
const weights = { origin: 2, action: 0.5, lastMessage: 0.8, changed: 0.4, firstRun: 0.3, nearby: 0.3 };
/** The kinds overlap, so each one after a function's strongest counts only by this factor. */
const furtherFactor = 0.6;
/** A constructor has written every field once, and is seldom wrong. */
const initializerFactor = 0.1;

/** Adds up each kind of evidence by function. A longer function has more room for a bug. */
export function leadsOf(
  recording: Recording,
  code: Code,
  { transition, focus, origins = [] }: Suspect,
  line: PositionedLine,
): Lead[] {
  const bestByFunction = (leads: readonly WeightedLead[]): WeightedLead[] =>
    [...Map.groupBy(leads.toSorted(byWeight), ({ lead }) => code.functionName(lead.at))].flatMap(
      ([name, same]) => (name === undefined || name === code.functionName(line) ? [] : same.slice(0, 1)),
    );
  const behind = (weight: number, moments: readonly LineInEvent[]): WeightedLead[] =>
    bestByFunction(
      scaled(
        weight,
        moments.flatMap((moment) => dependencesOf(recording, code, moment)),
      ),
    );
  const event = transition.index;
  // The marked line may have left its action to another function.
  const action = 'decided' in focus ? (focus.decided ?? line.position) : line.position;
  const evidence = [
    ...behind(1, [{ event, position: line.position }]),
    ...behind(weights.origin, origins),
    ...behind(weights.action, action === line.position ? [] : [{ event, position: action }]),
    ...rankings(recording, transition, line).flatMap(([weight, leads]) =>
      bestByFunction(leads.map((lead) => ({ lead, weight }))).map(({ lead }, rank) => ({
        lead,
        weight: (weight * rankOffset) / (rank + rankOffset),
      })),
    ),
  ];
  const start = recording.events.find(({ input }) => input.kind === 'start');
  const initializer = start?.lines.map((each) => code.functionName(each)).find((name) => name !== undefined);
  return [...Map.groupBy(evidence.toSorted(byWeight), ({ lead }) => code.functionName(lead.at) ?? '')]
    .flatMap(([name, same]) => {
      const room = Math.sqrt(code.lengthOf(name)) * (name === initializer ? initializerFactor : 1);
      const weight =
        room * same.reduce((sum, each, at) => sum + each.weight * (at === 0 ? 1 : furtherFactor), 0);
      // The strongest evidence says why the function is shown.
      return same.slice(0, 1).map(({ lead }) => ({ lead, weight }));
    })
    .toSorted(byWeight)
    .slice(0, leadsMax)
    .map(({ lead }) => lead);
}

const byWeight = (a: WeightedLead, b: WeightedLead): number => b.weight - a.weight;

/** A statement that is missing is in no slice, but its neighbours ran. Each ranking has the nearest line first. */
function rankings(
  { events }: Recording,
  { node, index, input, lines, writes }: RecordedTransition,
  line: PositionedLine,
): (readonly [weight: number, leads: readonly Lead[]])[] {
  const distance = ({ position }: PositionedLine): number => Math.abs(position - line.position);
  const nearby = positioned(lines).toSorted((a, b) => distance(a) - distance(b));
  const ran = (some: readonly PositionedLine[], event = index): Lead[] =>
    some.map((each) => leadAt('ran', event, each));
  const earlier = events.slice(0, index);
  const taken = new Set(earlier.flatMap((event) => (event.node === node ? event.lines.map(branchOf) : [])));
  const message = earlier.findLastIndex((event) => event.node === node && 'message' in event.input);
  const handled = input.kind === 'timer' ? handlerEnd(events[message]?.lines ?? []) : undefined;
  const changed = writes.filter(({ position = Infinity }) => position < line.position).toReversed();
  return [
    // A tick acts on what the last message has left behind.
    [weights.lastMessage, ran(handled === undefined ? [] : [handled], message)],
    [weights.changed, changed.flatMap((write) => writerOf({ ...write, event: index }))],
    // Code that runs for the first time has not yet been seen to work.
    [weights.firstRun, ran(nearby.filter((each) => !taken.has(branchOf(each))))],
    [weights.nearby, ran(nearby)],
  ];
}

const positioned = (lines: readonly ExecutedLine[]): PositionedLine[] =>
  lines.map((line, position) => ({ ...line, position }));
const branchOf = (line: ExecutedLine): string => `${nameOf(line)} ${line.held}`;

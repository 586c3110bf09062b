/** Chooses the other functions to check: those that several kinds of evidence relate to the marked line. */
import { writesUntil, type PastWrite } from '../../../formats/recording/fields.ts';
import type { ExecutedLine, Lead, Recording } from '../../../formats/recording/recording.ts';
import { nameOf } from '../source-lines.ts';
import { linesBelow, stackOf, type PositionedLine } from './branches.ts';
import type { Code } from './code.ts';
import type { RecordedTransition } from './transitions.ts';
import { namesBehind, pathOf, sliceOf, writesNamed } from './values.ts';

const leadsMax = 3;
/** Keeps the first function of one ranking from outweighing a function that is in several. */
const rankOffset = 2;

/** Combines the rankings by reciprocal rank fusion. A longer function has more room for a bug. */
export function leadsOf(
  recording: Recording,
  code: Code,
  transition: RecordedTransition,
  line: PositionedLine,
): Lead[] {
  const scored = new Map<string | undefined, { readonly lead: Lead; readonly score: number }>();
  for (const ranking of rankings(recording, code, transition, line)) {
    const seen = new Set<string>();
    for (const each of ranking) {
      const name = code.functionName(each.at);
      if (name === undefined || name === code.functionName(line) || seen.has(name)) continue;
      const { lead = each, score = 0 } = scored.get(name) ?? {};
      scored.set(name, { lead, score: score + code.lengthOf(name) / (seen.size + rankOffset) });
      seen.add(name);
    }
  }
  return [...scored.values()]
    .toSorted((a, b) => b.score - a.score)
    .slice(0, leadsMax)
    .map(({ lead }) => lead);
}

/** Each ranking has the nearest line first. The first that contains a function says why it is shown. */
function rankings(
  recording: Recording,
  code: Code,
  { node, index, lines }: RecordedTransition,
  line: PositionedLine,
): Lead[][] {
  const lead =
    (kind: Lead['kind']) =>
    (each: PositionedLine): Lead => ({
      kind,
      at: { file: each.file, line: each.line },
      event: index,
      position: each.position,
    });
  const stack = stackOf(lines, line);
  const past = writesUntil(recording, node, { event: index, position: line.position });
  const distance = ({ position }: PositionedLine): number => Math.abs(position - line.position);
  const nearby = lines
    .map((each, position) => ({ ...each, position }))
    .toSorted((a, b) => distance(a) - distance(b));
  const earlier = recording.events.slice(0, index).filter((event) => event.node === node);
  const taken = new Set(earlier.flatMap((event) => event.lines.map(branchOf)));
  const calledBy = (call: PositionedLine): PositionedLine[] =>
    linesBelow(lines, call).toSorted((a, b) => a.depth - b.depth);
  const results = stack
    .flatMap((each) => sliceOf(code, lines, each))
    .filter((each) => each.held !== undefined || !code.isOwnCall(each))
    .flatMap(calledBy)
    .filter(({ returned }) => returned !== undefined);
  return [
    results.map(lead('result')),
    stack.flatMap((each) => writesNamed(namesBehind(code, lines, each), past)).flatMap(writerOf),
    past
      .filter(({ event }) => event === index)
      .toReversed()
      .flatMap(writerOf),
    // Code that runs for the first time has not yet been seen to work.
    nearby.filter((each) => !taken.has(branchOf(each))).map(lead('ran')),
    nearby.filter(isDecision).map(lead('ran')),
    nearby.map(lead('ran')),
  ];
}

const branchOf = (line: ExecutedLine): string => `${nameOf(line)} ${line.held}`;
const isDecision = ({ held, returned }: ExecutedLine): boolean => typeof (held ?? returned) === 'boolean';

function writerOf(write: PastWrite): Lead[] {
  const { at, event, position } = write;
  return at === undefined ? [] : [{ kind: 'writer', at, event, position, path: pathOf(write) }];
}

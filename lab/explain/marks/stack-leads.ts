/**
 * Chooses the other functions to check in a compiled starter. It reports no statements, but only the stacks of its
 * messages, of its writes to the journal, and of its changes to the variables of Figure 2.
 */
import type { NodeStep, SourceLine, SourceStack } from '../../formats/recording/program-run.ts';
import { isSameLine } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { SourceAction } from './action.ts';
import { leadsMax } from './recorded/leads.ts';
import { codeAt, declarationOf, functionAt, type Sources } from './source-lines.ts';

const condition = /^(?:\} )?(?:else )?(?:if|while|for)\b/;
const returnsBoolean = /\bbool(?:ean)?\b[^()]*(?:\{$|\()/;

/** @param steps those of the node. Course code gets no leads, because its stacks end at each goroutine. */
export function withLeads(
  location: SourceLocation,
  action: SourceAction,
  steps: readonly NodeStep[],
  sources: Sources,
): SourceLocation {
  if (!steps.some(({ writes }) => writes !== undefined)) return location;
  const { stack, atNs, lostAtNs = -Infinity } = action;
  const frames = stack?.frames ?? [location];
  const marked = Math.max(
    0,
    frames.findIndex((frame) => isSameLine(frame, location)),
  );
  const predicates = frames.slice(marked).flatMap((frame) => predicatesAbove(frame, sources));
  const lastBefore = (endNs: number, stacksOf: (step: NodeStep) => readonly (SourceStack | undefined)[]) =>
    steps
      .filter((step) => step.atNs < endNs)
      .flatMap(stacksOf)
      .at(-1)?.frames ?? [];
  // The likeliest evidence comes first, with the number of functions that it may name.
  const kinds: readonly (readonly [readonly SourceLine[], number])[] = [
    [lastBefore(lostAtNs, ({ writes = [] }) => writes), 1],
    [action.lostAtNs === undefined ? [] : journalReaders(sources), 1],
    [frames.slice(marked + 1), 2],
    [predicates, 1],
    [frames.slice(0, marked), 1],
    [lastBefore(Infinity, ({ sent }) => sent.map((request) => request.stack)), 1],
    [predicates, leadsMax],
    [lastBefore(atNs, ({ changes }) => changes.map((change) => change.stack)), leadsMax],
  ];
  const leads = new Map<string, SourceLine>();
  for (const [lines, countMax] of kinds) {
    const sizeMax = Math.min(leadsMax, leads.size + countMax);
    for (const at of lines) {
      const name = functionAt(sources, at)?.name;
      if (name !== undefined && name !== location.function && !leads.has(name) && leads.size < sizeMax)
        leads.set(name, at);
    }
  }
  return { ...location, leads: [...leads].map(([name, { file, line }]) => ({ file, line, function: name })) };
}

/** Returns the predicates that the conditions of a function call up to a line, the nearest first. */
function predicatesAbove({ file, line }: SourceLine, sources: Sources): SourceLine[] {
  const { firstLine = line } = functionAt(sources, { file, line }) ?? {};
  return Array.from({ length: line - firstLine + 1 }, (_, up) => codeAt(sources, { file, line: line - up }))
    .filter((code) => condition.test(code))
    .flatMap((code) => code.match(/\w+(?=\()/g) ?? [])
    .flatMap((name) => declarationOf(sources, new RegExp(`^${name}$`)) ?? [])
    .filter((at) => returnsBoolean.test(codeAt(sources, at)));
}

/** A recovery calls no plumbing, so it is in no stack. */
function journalReaders(sources: Sources): SourceLine[] {
  return [...sources].flatMap(([file, lines]) =>
    lines.flatMap((_, at) =>
      /\.records\b/i.test(codeAt(sources, { file, line: at + 1 })) ? { file, line: at + 1 } : [],
    ),
  );
}

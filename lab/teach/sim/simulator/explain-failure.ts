/** Explains a failed run of a student's code by its source lines: where it failed, and which stalls led there. */
import { nsPerMs } from '../../../check/format.ts';
import { quotedLine } from '../../../formats/history/free-form-lines.ts';
import type { SourceStep, SourceStory } from '../../../explain/story/source-story.ts';
import { hasOrderedLines } from '../../../explain/marks/build-recording.ts';
import type { SourceStack, Print, Stall } from '../../../formats/recording/program-run.ts';
import { simulateProgram, type ProgramRunOptions } from '../program/simulate-program.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import { excerptOf, nameOf, sourcesOf, type Sources } from '../../../explain/marks/source-lines.ts';
import { withLeads } from '../../../explain/marks/stack-leads.ts';
import { locationOf, type SourceAction } from '../../../explain/marks/action.ts';
import {
  identifyFailure,
  type IdentifiedFailure,
  type JudgedProgramRun,
} from '../../../explain/marks/identify-failure.ts';
import { locateFailure } from '../../../explain/marks/locate-failure.ts';
import { locate, type Located } from '../../../explain/marks/locate.ts';
import { shrinkStalls, type ShrunkStalls } from './shrink-stalls.ts';

export interface ExplainOptions extends Pick<ProgramRunOptions, 'signal' | 'ignoredRules'> {
  readonly shrinks: boolean;
}

const stallsShownMax = 2;
const callersMax = 3;
const printsMax = 3;
/** Lines that were printed longer than this before a step are not shown with it. */
const printsWithinNs = 1e9;
/** A replay with fewer stalls counts as the same failure only if it fails at most this much earlier or later. */
const toleranceNs = 1e9;

/** @param run a run with recorded stacks. If it did not fail, the result is undefined. */
export async function explainFailure(
  program: SimulatedProgram,
  run: JudgedProgramRun,
  options: ExplainOptions,
): Promise<SourceStory | undefined> {
  const failure = identifyFailure(run);
  if (failure === undefined) return undefined;
  const events = run.events.filter(({ atNs }) => atNs <= failure.atNs);
  const symptom = {
    node: failure.node,
    rule: 'rule' in failure ? failure.rule : undefined,
  };
  if (hasOrderedLines(events) && failure.kind !== 'crash')
    return storyOfMark(locate(program, { events }, symptom, () => undefined));
  const story = await storyOfStacks(program, run, failure, options);
  return { ...story, recording: locate(program, { events }, symptom, () => story.location).recording };
}

/** The mark is only a suggestion, so it is no headline. */
function storyOfMark({ location, recording }: Located): SourceStory {
  const { node = '', atNs = 0, prints = [] } = recording?.events[recording.mark?.event ?? -1] ?? {};
  const steps = [location ?? []].flat().map(({ file, line, excerpt, action }) => ({
    ...{ node, atNs, file, line, excerpt },
    kind: 'failure' as const,
    sentence: `At ${nameOf({ file, line })} ${action}.`,
    printed: prints.slice(-printsMax).flatMap((text) => quotedLine(text)),
  }));
  return { location, steps, stalls: '', recording };
}

async function storyOfStacks(
  program: SimulatedProgram,
  run: JudgedProgramRun,
  failure: IdentifiedFailure,
  { ignoredRules, shrinks, signal }: ExplainOptions,
): Promise<SourceStory> {
  const sources = sourcesOf(program.sources);
  const actions = locateFailure(failure, run, sources);
  // A violation or a crash is visible at once. The other failures need the rest of the run as evidence.
  const isImmediate = failure.kind === 'violation' || failure.kind === 'crash';
  const stillFails = async (kept: readonly Stall[]): Promise<boolean> => {
    const again = identifyFailure(
      await simulateProgram(program, {
        plan: run.plan,
        ignoredRules,
        stalls: kept.map(({ id }) => id),
        stopAtNs: isImmediate ? failure.atNs + toleranceNs : undefined,
      }),
    );
    return again !== undefined && isSame(failure, again);
  };
  const moment = { atNs: failure.atNs, node: failure.node, goroutine: actions[0]?.stack?.goroutine };
  const shrunk = shrinks ? await shrinkStalls(run.stalls, moment, stillFails, signal) : undefined;
  return sourceStoryOf(failure, actions, shrunk, run, sources);
}

function isSame(one: IdentifiedFailure, other: IdentifiedFailure): boolean {
  return (
    one.signature === other.signature &&
    one.node === other.node &&
    Math.abs(one.atNs - other.atNs) <= toleranceNs
  );
}

function sourceStoryOf(
  { node = '', atNs: endNs }: Pick<IdentifiedFailure, 'node' | 'atNs'>,
  actions: readonly SourceAction[],
  shrunk: ShrunkStalls | undefined,
  run: Pick<JudgedProgramRun, 'stalls' | 'prints' | 'crashes' | 'steps'>,
  sources: Sources,
): SourceStory {
  const stalls = shrunk?.needed.slice(0, stallsShownMax) ?? [];
  const step = (
    kind: SourceStep['kind'],
    who: string,
    { atNs, at }: Stall | SourceAction,
    sentence: string,
  ) => ({
    kind,
    node: who,
    atNs,
    sentence,
    ...at,
    excerpt: excerptOf(sources, at),
    printed: printsBefore(run, who, atNs),
  });
  const steps = [
    ...stalls.map((stall) => step('stall', stall.node, stall, `${describeStall(stall)}.`)),
    ...actions.map((action) =>
      step(
        'failure',
        node,
        action,
        `At ${nameOf(action.at)} ${node} ${action.did}.${describeCallers(action.stack)}`,
      ),
    ),
  ].toSorted((a, b) => a.atNs - b.atNs);
  const [action] = actions;
  const origin = actions.find(({ isOrigin }) => isOrigin === true) ?? action;
  const own = run.steps.filter((each) => each.node === node && each.atNs <= endNs);
  const [cause] = stalls;
  const subject = cause?.node === node ? 'it' : node;
  const start = cause === undefined ? 'At' : `${describeStall(cause)}; at`;
  return {
    ...(action && { headline: `${start} ${nameOf(action.at)} ${subject} ${action.did}.` }),
    ...(origin && { location: withLeads(locationOf(origin, node, sources), origin, own, sources) }),
    // Steps that are close in time have the same prints. Show each print only once.
    steps: steps.map((each, at) => ({
      ...each,
      printed: each.printed
        .filter((print) => !steps.slice(0, at).some(({ printed }) => printed.includes(print)))
        .flatMap(({ text }) => quotedLine(text)),
    })),
    stalls: run.stalls.length === 0 || shrunk === undefined ? '' : describeShrunk(shrunk),
  };
}

/** Returns a node's last prints up to `atNs`, without the stack dump that Go prints for a crash at that time. */
function printsBefore(
  { prints, crashes }: Pick<JudgedProgramRun, 'prints' | 'crashes'>,
  node: string,
  atNs: number,
): readonly Print[] {
  const recent = prints.filter(
    (print) => print.node === node && print.atNs <= atNs && print.atNs >= atNs - printsWithinNs,
  );
  const crash = crashes.find((each) => each.node === node && each.atNs === atNs);
  const dump = recent.findLastIndex(({ text }) => text === crash?.message);
  return recent.slice(0, dump < 0 ? undefined : dump).slice(-printsMax);
}

function describeStall({ node, at, durationNs }: Stall): string {
  const ms = durationNs / nsPerMs;
  return `${node} was held at ${nameOf(at)} for ${ms < 10 ? Number(ms.toPrecision(2)) : Math.round(ms)} ms`;
}

function describeCallers(stack: SourceStack | undefined): string {
  const callers = stack?.frames.slice(1, 1 + callersMax).map(nameOf) ?? [];
  return [
    callers.length === 0 ? '' : ` Called from ${callers.join(', from ')}.`,
    stack?.createdAt === undefined ? '' : ` The goroutine was started at ${nameOf(stack.createdAt)}.`,
  ].join('');
}

function describeShrunk({ needed: { length }, earlier, isMinimal }: ShrunkStalls): string {
  if (length === 0 && earlier === 0)
    return 'Stalls: none is needed. The seed fails in the same way without them.';
  const shown = length > stallsShownMax ? `, of which ${stallsShownMax} are shown` : '';
  const recent = `${isMinimal ? '' : 'at most '}${length === 0 ? 'none' : length} in its last second${shown}`;
  const rest = earlier === 0 ? 'and no earlier one' : `after ${earlier} earlier ones that were kept`;
  return `Stalls: the failure needs ${recent}, ${rest}.`;
}

/** Chooses the fault templates of a generated plan, and assigns their start times. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { faultTraits, type FaultKind } from '../plan.ts';
import type { FaultTemplate, TemplateStep } from './fault-template.ts';
import { faultTemplates, lastChange, longCuts } from './fault-templates.ts';

/** Clients run for this long before the first fault. */
const quietMs = 1_000;
/**
 * The gap between two faults that take down nodes. It gives the cluster time to elect a leader and serve
 * requests.
 */
const hardGapMs = [200, 600] as const;
const softGapMs = [200, 600] as const;
const changeGapMs = [2_000, 4_000] as const;
/** The last membership change of a long run starts this long before the final isolation of the leader. */
const lastChangeMs = 4_500;
/** Runs of at least this length end with a long isolation of the leader, which no other fault overlaps. */
const longFromMs = 40_000;
/**
 * The largest `slowdown` at which a one-minute run still has time for combined faults and for the final long
 * isolation of the leader. `slowdown` is the factor that stretches faults when the election timeout is long.
 */
const moderateSlowdown = 2;

interface ScheduleOptions {
  readonly seed: number;
  readonly durationMs: number;
  readonly isApplicable: (template: FaultTemplate) => boolean;
  /** The factor by which all times in the templates are multiplied. */
  readonly slowdown: number;
}

/** Returns the scheduled templates. All of them end within the duration. */
export function scheduleTemplates(options: ScheduleOptions): ScheduledTemplate[] {
  const { seed, durationMs, isApplicable, slowdown } = options;
  const applicable = faultTemplates.filter(isApplicable);
  // A long run ends with a permanent membership change and a long isolation of the leader. On a slow system
  // these take longer, so the run must be longer too, to leave time for other faults.
  const isLong = durationMs >= longFromMs * Math.max(1, slowdown / moderateSlowdown);
  const usual = scheduleLanes(applicable, isLong, options);
  if (slowdown <= moderateSlowdown) return usual;
  // On a slow system, just a few combined faults would fill the whole run. So also build a schedule with
  // single faults only, and return whichever schedule covers more fault kinds.
  const singles = applicable.filter((template) => template.combination === undefined);
  const first = oneOfEachKind(singles, seed);
  const compact = scheduleLanes(
    [...first, ...singles.filter((template) => !first.includes(template))],
    false,
    options,
  );
  return kindCount(compact) > kindCount(usual) ? compact : usual;
}

function kindCount(scheduled: readonly ScheduledTemplate[]): number {
  return new Set(scheduled.flatMap(({ steps }) => steps.map(({ fault }) => fault.kind))).size;
}

/** Returns the first template of each fault kind, shortest first. */
function oneOfEachKind(singles: readonly FaultTemplate[], seed: number): FaultTemplate[] {
  const byKind = new Map<FaultKind, FaultTemplate>();
  for (const template of singles) if (!byKind.has(template.kinds[0])) byKind.set(template.kinds[0], template);
  const lengthMs = (template: FaultTemplate): number =>
    lengthOf(template, template.generate(seededRandom(seed)));
  return [...byKind.values()].toSorted((one, other) => lengthMs(one) - lengthMs(other));
}

/** @param candidates the templates in order of priority */
function scheduleLanes(
  candidates: readonly FaultTemplate[],
  isLong: boolean,
  options: ScheduleOptions,
): ScheduledTemplate[] {
  const { seed, durationMs, isApplicable, slowdown } = options;
  const random = seededRandom(forkSeed(seed, 'schedule'));
  const slowed = slowedBy(slowdown);
  const applicable = candidates.map(slowed);
  const longCut = isLong ? longCuts.filter(isApplicable).map(slowed)[0] : undefined;
  const ending = longCut === undefined ? [] : [endingAt(durationMs, longCut, random)];
  const lasting = isLong && isApplicable(lastChange);
  const untilMs = Math.min(durationMs, ...ending.map(({ fromMs }) => fromMs - hardGapMs[1]));
  const changesUntilMs = untilMs - (lasting ? Math.ceil(lastChangeMs * slowdown) : 0);
  const hard = fillLane(applicable, 'hard', hardGapMs, [quietMs, changesUntilMs], random);
  const reserved = hard.filter(({ template }) => template.combination !== undefined);
  return [
    ...hard,
    ...fillLane(applicable, 'soft', softGapMs, [quietMs, untilMs], random, reserved),
    ...fillLane(applicable, 'membership', changeGapMs, [quietMs, changesUntilMs], random, reserved),
    ...(lasting ? [startingAt(changesUntilMs, slowed(lastChange), random)] : []),
    ...ending,
  ];
}

/**
 * Returns a function that multiplies all times of a template by `factor`, within the limits of a valid plan.
 */
function slowedBy(factor: number): (template: FaultTemplate) => FaultTemplate {
  const slow = (ms: number): number => Math.round(ms * factor);
  const slowStep = (templateStep: TemplateStep): TemplateStep => ({
    ...templateStep,
    afterMs: slow(templateStep.afterMs),
    forMs: Math.min(
      Math.max(1, slow(templateStep.forMs)),
      faultTraits[templateStep.fault.kind].forMsMax ?? Infinity,
    ),
    ...(templateStep.next && {
      next: templateStep.next.map((action) =>
        'ms' in action ? { ...action, ms: Math.max(1, slow(action.ms)) } : action,
      ),
    }),
    ...(templateStep.anewEveryMs !== undefined && {
      anewEveryMs: Math.max(1, slow(templateStep.anewEveryMs)),
    }),
  });
  return (template) => ({
    ...template,
    ...(template.beginsWithinMs !== undefined && { beginsWithinMs: slow(template.beginsWithinMs) }),
    generate: (random) => template.generate(random).map(slowStep),
  });
}

export interface ScheduledTemplate {
  readonly template: FaultTemplate;
  /** The steps, with times relative to the start of the plan. */
  readonly steps: readonly TemplateStep[];
  readonly fromMs: number;
  readonly toMs: number;
}

function startingAt(
  atMs: number,
  template: FaultTemplate,
  random: Random,
  steps = template.generate(random),
): ScheduledTemplate {
  return { template, steps: shiftedBy(atMs, steps), fromMs: atMs, toMs: atMs + lengthOf(template, steps) };
}

function endingAt(untilMs: number, template: FaultTemplate, random: Random): ScheduledTemplate {
  const steps = template.generate(random);
  return startingAt(untilMs - lengthOf(template, steps), template, random, steps);
}

export function shiftedBy(atMs: number, steps: readonly TemplateStep[]): TemplateStep[] {
  return steps.map((templateStep) => ({ ...templateStep, afterMs: atMs + templateStep.afterMs }));
}

/**
 * Fills one lane of the schedule with fault templates, which run one after another. The lane is filled in
 * rounds until no time is left. Each round goes through the templates in order of priority, and picks every
 * one that still fits. The first pick runs first, and the others follow in random order.
 * @param reserved combined faults that are already scheduled. No other template may overlap them.
 */
function fillLane(
  applicable: readonly FaultTemplate[],
  name: FaultTemplate['lane'],
  gapMs: readonly [number, number],
  [firstMs, untilMs]: readonly [number, number],
  random: Random,
  reserved: readonly ScheduledTemplate[] = [],
): ScheduledTemplate[] {
  const candidates = applicable.filter((template) => template.lane === name);
  const scheduled: ScheduledTemplate[] = [];
  let atMs = firstMs;
  for (;;) {
    let leftMs = untilMs - atMs - reservedBetween(atMs, untilMs, reserved);
    const fitting = candidates
      .map((template) => ({
        template,
        steps: template.generate(random),
        restMs: template.gapMs ?? random.int(...gapMs),
      }))
      .filter(({ template, steps, restMs }) => {
        const lengthMs = lengthOf(template, steps) + restMs;
        if (lengthMs > leftMs) return false;
        leftMs -= lengthMs;
        return true;
      });
    const before = scheduled.length;
    for (const { template, steps, restMs } of [
      ...fitting.slice(0, 1),
      ...random.sample(fitting.slice(1), fitting.length),
    ]) {
      const lengthMs = lengthOf(template, steps);
      const fromMs = freeFrom(atMs, lengthMs, reserved);
      if (fromMs + lengthMs > untilMs) continue;
      scheduled.push(startingAt(fromMs, template, random, steps));
      atMs = fromMs + lengthMs + restMs;
    }
    if (scheduled.length === before) return scheduled;
  }
}

function reservedBetween(fromMs: number, untilMs: number, reserved: readonly ScheduledTemplate[]): number {
  const lengths = reserved.map((span) => Math.min(untilMs, span.toMs) - Math.max(fromMs, span.fromMs));
  return lengths.reduce((sum, ms) => sum + Math.max(0, ms), 0);
}

/**
 * Returns the earliest start time, at or after `atMs`, for a template that lasts `lengthMs`. The template
 * must not overlap any of the `reserved` templates.
 */
function freeFrom(atMs: number, lengthMs: number, reserved: readonly ScheduledTemplate[]): number {
  return reserved.reduce(
    (fromMs, span) => (fromMs < span.toMs && fromMs + lengthMs > span.fromMs ? span.toMs : fromMs),
    atMs,
  );
}

/** Returns the expected time from the start of a template until all of its effects are over. */
function lengthOf({ beginsWithinMs = 0 }: FaultTemplate, steps: readonly TemplateStep[]): number {
  return Math.max(...steps.map(({ afterMs, forMs }) => afterMs + forMs)) + beginsWithinMs;
}

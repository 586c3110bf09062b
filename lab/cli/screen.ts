import { styleText } from 'node:util';
import { createLogUpdate } from 'log-update';
import type { Phase } from '../formats/history/history.ts';
import { describeFault } from '../formats/plan/describe-fault.ts';
import type { Plan, Step } from '../formats/plan/plan.ts';
import { phaseLabels, type Progress } from '../run/progress.ts';

/** Shows a run's progress until it is closed. */
export interface Screen {
  close(): void;
}

interface ScreenOptions {
  readonly plan: Plan;
  readonly title: string;
  readonly progress: Progress;
  /**
   * Where progress is written. A terminal gets a screen that is redrawn in place; other streams get lines.
   */
  readonly stream: NodeJS.WriteStream;
  /** Nanoseconds since the run began. */
  readonly nowNs: () => number;
}

const redrawEveryMs = 200;
const lineEveryMs = 5_000;

export function openScreen(options: ScreenOptions): Screen {
  return options.stream.isTTY ? liveScreen(options) : plainLines(options);
}

function liveScreen({ plan, title, progress, stream, nowNs }: ScreenOptions): Screen {
  const draw = createLogUpdate(stream);
  const redraw = () => draw(frame(plan, title, progress, nowNs()));
  redraw();
  const timer = setInterval(redraw, redrawEveryMs);
  return {
    close() {
      clearInterval(timer);
      draw.clear();
      draw.done();
    },
  };
}

/** Renders one frame of the live screen: phase, throughput, leader and active faults. */
export function frame(plan: Plan, title: string, progress: Progress, nowNs: number): string {
  const { counts, faults, alarms } = progress;
  const row = (name: string, value: string) => `  ${styleText('dim', name.padEnd(8))} ${value}`;
  return [
    styleText('bold', title),
    row('phase', `${phaseLabels[progress.phase]}${timeLeft(plan, progress, nowNs)}`),
    row(
      'clients',
      `${progress.okPerSecond(nowNs)} ok/s   ${counts.ok} ok, ${counts.fail} refused, ${counts.info} unknown`,
    ),
    row(
      'leader',
      progress.leader === undefined
        ? styleText('yellow', progress.knowsLeader ? 'none' : 'unknown')
        : `${progress.leader}${progress.inTerm}`,
    ),
    row('faults', faults.size === 0 ? 'none' : styleText('red', [...faults.values()].join(' · '))),
    ...alarms.map((alarm) => row('alarm', styleText('red', alarm))),
  ].join('\n');
}

/** Prints a plain line at each new phase and every five seconds, for logs and pipes. */
function plainLines({ plan, title, progress, stream, nowNs }: ScreenOptions): Screen {
  stream.write(`${title}\n`);
  let phase: Phase | undefined;
  let printedAtMs = 0;
  const timer = setInterval(() => {
    const now = nowNs();
    if (progress.phase === phase && now / 1e6 - printedAtMs < lineEveryMs) return;
    phase = progress.phase;
    printedAtMs = now / 1e6;
    const { counts } = progress;
    const leader = progress.leader === undefined ? 'no leader' : `${progress.leader} leads${progress.inTerm}`;
    const faults = progress.faults.size === 0 ? '' : `; ${[...progress.faults.values()].join(' · ')}`;
    const done = `${counts.ok} ok, ${counts.fail} refused, ${counts.info} unknown`;
    stream.write(
      `${(now / 1e9).toFixed(1).padStart(6)} s  ${phaseLabels[phase]}${timeLeft(plan, progress, now)}: ${done}${progress.knowsLeader ? `; ${leader}` : ''}${faults}\n`,
    );
  }, redrawEveryMs);
  return { close: () => clearInterval(timer) };
}

function timeLeft(plan: Plan, progress: Progress, nowNs: number): string {
  if (progress.isInterrupted) return '; interrupted, press Ctrl-C again to exit immediately';
  if (progress.phase !== 'faults') return '';
  if (progress.isOpenEnded) return ', until Ctrl-C';
  // The schedule waits for slow restarts, so count from the latest step that has begun.
  const latest = plan.schedule.findLast(({ id, on }) => on === undefined && progress.beganNs.has(id));
  const sinceNs = (latest && progress.beganNs.get(latest.id)) ?? progress.phaseBeganNs;
  const next = latest && plan.schedule[plan.schedule.indexOf(latest) + 1];
  // A round may take longer than its estimate, and the countdown must not jump back.
  const untilMs = next !== undefined && (latest?.round ?? next.round) !== undefined ? next.afterMs : Infinity;
  const leftMs = plan.durationMs - Math.min(untilMs, (latest?.afterMs ?? 0) + (nowNs - sinceNs) / 1e6);
  if (leftMs > 0) return `, ${Math.ceil(leftMs / 1_000)} s left`;
  const awaited = plan.schedule.flatMap((step) => awaitedOf(step, progress));
  return awaited.length === 0 ? ', 0 s left' : `; time is up, waiting for ${awaited.join(', ')}`;
}

/**
 * Describes what an unfinished plan step is waiting for. A step can outlast the plan's duration, for example
 * if there is no leader to target yet, or a membership change is still pending.
 */
function awaitedOf({ id, on, round, fault }: Step, progress: Progress): string[] {
  if ((on ?? round) !== undefined && !progress.steps.has(id)) return [];
  const { stage, what } = progress.steps.get(id) ?? { stage: 'waits', what: describeFault(fault, []) };
  const rest = awaited[stage];
  return rest === undefined ? [] : [`${what} ${rest}`];
}

const awaited: Readonly<Partial<Record<string, string>>> = {
  waits: 'to start',
  begins: 'to take effect',
  'in-force': 'to end',
  ends: 'to be undone',
};

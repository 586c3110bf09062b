import { styleText } from 'node:util';
import { createLogUpdate } from 'log-update';
import { describeFault } from '../formats/plan/describe-fault.ts';
import { hasRounds, type Plan, type Step } from '../formats/plan/plan.ts';
import { describePosition } from '../run/describe-position.ts';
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
    ...outlook(plan),
    row('phase', `${phaseOf(plan, progress, nowNs)}${overdue(plan, progress, nowNs)}`),
    row('elapsed', `${Math.floor(nowNs / 1e9)} s`),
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

/** Prints a plain line at each new phase or scenario, and every five seconds, for logs and pipes. */
function plainLines({ plan, title, progress, stream, nowNs }: ScreenOptions): Screen {
  stream.write(`${[title, ...outlook(plan)].join('\n')}\n`);
  let printed = '';
  let printedAtMs = 0;
  const timer = setInterval(() => {
    if (progress.isInterrupted) return;
    const now = nowNs();
    const position = `${progress.phase} ${progress.scenario?.name}`;
    if (position === printed && now / 1e6 - printedAtMs < lineEveryMs) return;
    printed = position;
    printedAtMs = now / 1e6;
    const { counts } = progress;
    const leader = progress.leader === undefined ? 'no leader' : `${progress.leader} leads${progress.inTerm}`;
    // A scenario's title stands for its faults.
    const faults = progress.scenario === undefined ? [...progress.faults.values()].join(' · ') : '';
    const hasRequests = counts.ok + counts.fail + counts.info > 0;
    const done = hasRequests ? `${counts.ok} ok, ${counts.fail} refused, ${counts.info} unknown` : '';
    const state = [done, progress.knowsLeader ? leader : '', faults].filter((part) => part !== '').join('; ');
    stream.write(
      `${(now / 1e9).toFixed(1).padStart(6)} s  ${phaseOf(plan, progress, now)}${overdue(plan, progress, now)}${state === '' ? '' : ` (${state})`}\n`,
    );
  }, redrawEveryMs);
  return { close: () => clearInterval(timer) };
}

/** Announces a default plan, which takes much longer than its `--time`. */
function outlook({ scenarios = [], omittedScenarios = [], durationMs }: Plan): string[] {
  if (scenarios.at(-1)?.isCore !== true || scenarios.some(({ fillsTime }) => fillsTime)) return [];
  const total = omittedScenarios.length === 0 ? '' : ` of ${scenarios.length + omittedScenarios.length}`;
  return [
    `Clients read and write during up to ${scenarios.length}${total} scenarios of faults, and then all data is read back.`,
    `The scenarios wait for the cluster, so the planned ${Math.round(durationMs / 1_000)} s often take twice as long.`,
  ];
}

function phaseOf(plan: Plan, progress: Progress, nowNs: number): string {
  const label = phaseLabels[progress.phase];
  if (progress.isInterrupted) return `${label}; interrupted, press Ctrl-C again to exit immediately`;
  return progress.isOpenEnded && progress.phase === 'faults'
    ? `${label}, until Ctrl-C`
    : describePosition(plan, progress, nowNs);
}

/** Names what a plan without rounds still waits for, once its duration has passed. */
function overdue(plan: Plan, progress: Progress, nowNs: number): string {
  const isLate = progress.phase === 'faults' && nowNs - progress.phaseBeganNs > plan.durationMs * 1e6;
  if (!isLate || progress.isOpenEnded || hasRounds(plan)) return '';
  const [first] = plan.schedule.flatMap((step) => awaitedOf(step, progress));
  return first === undefined ? '' : `; waiting for ${first}`;
}

/**
 * Describes what an unfinished plan step is waiting for. A step can outlast the plan's duration, for example
 * if there is no leader to target yet, or a membership change is still pending.
 */
function awaitedOf({ id, on, fault }: Step, progress: Progress): string[] {
  if (on !== undefined && !progress.steps.has(id)) return [];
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

/** The live screen of the stage `cluster`. */
import { styleText } from 'node:util';
import { createLogUpdate } from 'log-update';
import type { Plan } from '../formats/plan/plan.ts';
import { describeCounts, describePhase, describeProgress } from '../run/describe-progress.ts';
import type { Progress } from '../run/progress.ts';
import type { LiveRun } from '../stages/cluster/run-watcher.ts';

const redrawEveryMs = 200;
const lineEveryMs = 5_000;

/** Shows a run until it is disposed of. A terminal gets a screen that is redrawn in place; other streams get lines. */
export function openScreen(run: LiveRun, stream: NodeJS.WriteStream): Disposable {
  return stream.isTTY ? liveScreen(run, stream) : plainLines(run, stream);
}

/** Returns a function that renders the current frame of a run that begins now. */
export function framesOf(run: LiveRun): () => string {
  const nowNs = stopwatch();
  return () => frame(run.plan, titleOf(run), run.progress, nowNs());
}

function liveScreen(run: LiveRun, stream: NodeJS.WriteStream): Disposable {
  const [draw, currentFrame] = [createLogUpdate(stream), framesOf(run)];
  draw(currentFrame());
  const timer = setInterval(() => draw(currentFrame()), redrawEveryMs);
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      draw.clear();
      draw.done();
    },
  };
}

/** Renders one frame of the live screen: phase, throughput, leader and active faults. */
export function frame(plan: Plan, title: string, progress: Progress, nowNs: number): string {
  const { faults, alarms } = progress;
  const row = (name: string, value: string) => `  ${styleText('dim', name.padEnd(8))} ${value}`;
  return [
    styleText('bold', title),
    ...outlook(plan),
    row('phase', describePhase(plan, progress, nowNs)),
    row('elapsed', `${Math.floor(nowNs / 1e9)} s`),
    row('clients', `${progress.okPerSecond(nowNs)} ok/s   ${describeCounts(progress)}`),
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
function plainLines(run: LiveRun, stream: NodeJS.WriteStream): Disposable {
  const { plan, progress } = run;
  const nowNs = stopwatch();
  stream.write(`${[titleOf(run), ...outlook(plan)].join('\n')}\n`);
  let printed = '';
  let printedAtMs = 0;
  const timer = setInterval(() => {
    if (progress.isInterrupted) return;
    const now = nowNs();
    const position = `${progress.phase} ${progress.scenario?.name}`;
    if (position === printed && now / 1e6 - printedAtMs < lineEveryMs) return;
    printed = position;
    printedAtMs = now / 1e6;
    stream.write(`${(now / 1e9).toFixed(1).padStart(6)} s  ${describeProgress(plan, progress, now)}\n`);
  }, redrawEveryMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

function titleOf({ node: { name, kind }, plan, directory }: LiveRun): string {
  return `raft-lab  ${plan.voters.length} × ${name} in ${kind === 'docker' ? 'containers' : 'processes'}, seed ${plan.seed}  →  ${directory}`;
}

/** Returns a function that gives the nanoseconds since this call. */
function stopwatch(): () => number {
  const beganNs = process.hrtime.bigint();
  return () => Number(process.hrtime.bigint() - beganNs);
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

/**
 * Many stores exit if they cannot join their cluster yet, and rely on `restart` to try again. The lab does so only
 * just after a start, so that the policy hides no later crash.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import type { ServiceModel } from '../../compose/model.ts';
import type { HostedIncarnation, NodeEnd } from '../../supervisor/node-host.ts';

/** The window covers the start of the peers and a few elections. The pause prevents a busy loop. */
const defaultTimes = { windowMs: 15_000, pauseMs: 500 };

/**
 * @param note receives a line for each restart
 * @param isFinal whether an exit must be reported, whatever the policy
 */
export async function startWithRestarts(
  { restart, deploy }: Pick<ServiceModel, 'restart' | 'deploy'>,
  start: () => Promise<HostedIncarnation>,
  note: (line: string) => void,
  isFinal: (end: NodeEnd) => boolean,
  { windowMs, pauseMs } = defaultTimes,
): Promise<HostedIncarnation> {
  const [policy = 'no', restartsMax = 'Infinity'] = (
    deploy?.restart_policy?.condition ??
    restart ??
    'no'
  ).split(':');
  let current = await start();
  if (policy === 'no' || policy === 'none') return current;
  const untilMs = performance.now() + windowMs;
  let exited: HostedIncarnation | undefined;
  let isEnding = false;
  /** Settles when `current` is the latest start. */
  let restarting = Promise.resolve();
  let pause: PromiseWithResolvers<void> | undefined;
  const mayRestart = ({ code, failure }: NodeEnd): boolean =>
    !isEnding && failure === undefined && (code !== 0 || policy !== 'on-failure');

  async function lastEnd(): Promise<NodeEnd> {
    for (let restarts = 0; ; restarts++) {
      const end = await current.ended;
      exited = current;
      if (isFinal(end)) return end;
      if (!mayRestart(end) || restarts >= Number(restartsMax) || performance.now() >= untilMs) return end;
      await sleep(pauseMs);
      await pause?.promise;
      if (!mayRestart(end)) return end;
      note(`[raft-lab] restarting after exit code ${end.code}, because the restart policy is "${policy}"`);
      const started = start().then((next) => void (current = next));
      restarting = started.catch(() => undefined);
      try {
        await started;
      } catch (cause) {
        return { ...end, failure: new LabError('engine', messageOf(cause), { cause }) };
      }
    }
  }

  async function control(action: 'kill' | 'stop' | 'pause' | 'resume'): Promise<void> {
    isEnding ||= action === 'kill' || action === 'stop';
    if (action === 'pause') pause ??= Promise.withResolvers();
    await restarting;
    if (current !== exited) await current[action]();
    if (action === 'pause') return;
    pause?.resolve();
    pause = undefined;
  }

  return {
    ended: lastEnd(),
    kill: () => control('kill'),
    stop: () => control('stop'),
    pause: () => control('pause'),
    resume: () => control('resume'),
  };
}

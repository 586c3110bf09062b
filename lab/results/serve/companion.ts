/**
 * Shows a run while it goes on, from a process of its own: so it costs the run next to nothing, and is still there when the
 * report is.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { messageOf } from '../../support/lab-error.ts';
import { moduleBeside } from '../../support/module-beside.ts';
import type { ButtonAct } from './acts.ts';

/** A busy machine takes its time to start a process. */
const startTimeoutMs = 30_000;

/** To the companion: the run that it shows. */
export interface CompanionTask {
  readonly store: string;
  readonly run: string;
  readonly isDriven: boolean;
}

/** From the companion: it is there, or a button was pressed. */
export type CompanionMessage =
  { readonly link: string } | { readonly number: number; readonly act: ButtonAct };

/** Back to it; without a problem, all went well. */
export interface CompanionReply {
  readonly number: number;
  readonly problem?: string;
}

/**
 * Resolves with the link of the run's page. The companion ends by itself, some time after this process, when
 * no page is open any more.
 * @param drive carries out the buttons, if the cluster is driven from the page
 */
export async function startCompanion(
  store: string,
  run: string,
  drive?: (act: ButtonAct) => Promise<void>,
): Promise<string> {
  const { NODE_OPTIONS: _, ...env } = process.env;
  // In a session of its own it hears no Ctrl-C that is meant for the run.
  const child = fork(moduleBeside(import.meta.url, './main'), { detached: true, stdio: 'ignore', env });
  child.send({ store, run, isDriven: drive !== undefined } satisfies CompanionTask);
  try {
    const limit = AbortSignal.timeout(startTimeoutMs);
    const ended = once(child, 'exit', { signal: limit }).then(() => {
      throw new Error('its process ended');
    });
    const [call] = (await Promise.race([once(child, 'message', { signal: limit }), ended])) as [
      CompanionMessage,
    ];
    if (!('link' in call)) throw new Error('it was not ready');
    child.unref();
    child.channel?.unref();
    if (drive !== undefined)
      child.on('message', (pressed: CompanionMessage) => void answer(child, pressed, drive));
    return call.link;
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  }
}

async function answer(
  child: ChildProcess,
  call: CompanionMessage,
  drive: (act: ButtonAct) => Promise<void>,
): Promise<void> {
  if (!('act' in call)) return;
  const { number, act } = call;
  const problem = await drive(act).then(() => undefined, messageOf);
  const reply: CompanionReply = { number, ...(problem === undefined ? {} : { problem }) };
  // A companion that is gone has nobody to tell.
  child.send(reply, () => undefined);
}

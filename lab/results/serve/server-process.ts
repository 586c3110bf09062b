/**
 * Starts the web server for a run in a separate process. The server then does not slow down the run, and can
 * still serve the report after the run's process has exited.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { messageOf } from '../../support/lab-error.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import type { ButtonAction } from './actions.ts';

/**
 * How long to wait for the server process to start. Starting a process can be slow on an overloaded machine.
 */
const startTimeoutMs = 30_000;

/** The first message to the server process, which names the run to show. */
export interface ServerTask {
  readonly store: string;
  readonly run: string;
  readonly isDriven: boolean;
}

export interface PageLinks {
  /** For the user to read. */
  readonly link: string;
  /** For the command line of a browser. */
  readonly oneTimeLink: string;
}

/**
 * A message from the server process: either the page's links once the server is ready, or an action that the
 * user requested on the page.
 */
export type ServerMessage = PageLinks | { readonly number: number; readonly action: ButtonAction };

/** The reply to an action request. `problem` is absent on success. */
export interface ActionReply {
  readonly number: number;
  readonly problem?: string;
}

/**
 * Starts the server process and resolves with the links to the run's page. The server exits on its own once
 * this process has exited and no page has been open for a while.
 * @param drive performs the user's actions, if the page may control the cluster
 */
export async function startServerProcess(
  store: string,
  run: string,
  drive?: (action: ButtonAction) => Promise<void>,
): Promise<PageLinks> {
  const { NODE_OPTIONS: _, ...env } = process.env;
  // Detach the child, so that it does not receive the Ctrl-C that stops the run.
  const child = fork(siblingModule(import.meta.url, './main'), { detached: true, stdio: 'ignore', env });
  child.send({ store, run, isDriven: drive !== undefined } satisfies ServerTask);
  try {
    const limit = AbortSignal.timeout(startTimeoutMs);
    const ended = once(child, 'exit', { signal: limit }).then(() => {
      throw new Error('the server process exited');
    });
    const [message] = (await Promise.race([once(child, 'message', { signal: limit }), ended])) as [
      ServerMessage,
    ];
    if (!('link' in message)) throw new Error('the server process did not send its link');
    child.unref();
    child.channel?.unref();
    if (drive !== undefined)
      child.on('message', (pressed: ServerMessage) => void handleAction(child, pressed, drive));
    return message;
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  }
}

async function handleAction(
  child: ChildProcess,
  message: ServerMessage,
  drive: (action: ButtonAction) => Promise<void>,
): Promise<void> {
  if (!('action' in message)) return;
  const { number, action } = message;
  const problem = await drive(action).then(() => undefined, messageOf);
  const reply: ActionReply = { number, ...(problem === undefined ? {} : { problem }) };
  // Ignore send errors: if the server has exited, no page is waiting for the reply.
  child.send(reply, () => undefined);
}

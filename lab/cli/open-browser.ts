import { messageOf } from '../support/lab-error.ts';
import { logLine } from './log-line.ts';

/** Opens a link in the user's browser. The caller has printed an address, so the command goes on without one. */
export async function openBrowser(link: string): Promise<void> {
  const { default: open } = await import('open');
  await open(link).catch((error: unknown) => logLine(`Could not open a browser: ${messageOf(error)}`));
}

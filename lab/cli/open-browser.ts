import { messageOf } from '../support/lab-error.ts';
import { logLine } from './log-line.ts';

/** Opens a link in the user's browser. The caller has just printed an address, so the command goes on without one. */
export async function openBrowser(link: string): Promise<void> {
  // `open` does not report that there is no display, or no browser.
  logLine('If no browser opens, open the link above.');
  const { default: open } = await import('open');
  await open(link).catch((error: unknown) => logLine(`Could not open a browser: ${messageOf(error)}`));
}

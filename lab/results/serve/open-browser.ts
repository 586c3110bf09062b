import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** The program that opens a link in the user's browser. */
const openers: Readonly<Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>>> = {
  darwin: ['open'],
  win32: ['cmd', '/c', 'start', ''],
};
const otherOpener = ['xdg-open'] as const;
/**
 * If the program that opens the link is still running after this time, assume that the browser has started.
 */
const timeoutMs = 1_000;

/**
 * Opens the link in the user's browser. Returns undefined on success, and otherwise the reason for the
 * failure.
 */
export async function openBrowser(link: string, env = process.env): Promise<string | undefined> {
  const [program, ...args] = openers[process.platform] ?? otherOpener;
  if (program === 'xdg-open' && !env.DISPLAY && !env.WAYLAND_DISPLAY) return 'there is no display';
  const child = spawn(program, [...args, link], { stdio: 'ignore', detached: true, env });
  child.unref();
  try {
    const [code] = (await once(child, 'exit', { signal: AbortSignal.timeout(timeoutMs) })) as [number | null];
    return code === 0 ? undefined : `${program} found no browser`;
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    return isMissing ? `${program} is not installed` : undefined;
  }
}

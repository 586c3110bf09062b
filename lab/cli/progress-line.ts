import { eraseProgress, logLine } from './log-line.ts';

const everyMs = { terminal: 250, log: 5_000 };

/**
 * Shows `describe()` on standard error until disposed. A terminal gets one line that is redrawn in place, and a
 * log gets a new line every few seconds, until `signal` aborts.
 */
export function progressLine(describe: () => string, signal?: AbortSignal): Disposable {
  const timer = setInterval(
    () => {
      if (signal?.aborted !== true) logLine(describe(), 'progress');
    },
    everyMs[process.stderr.isTTY ? 'terminal' : 'log'],
  );
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      eraseProgress();
    },
  };
}

import { eraseProgress, logLine } from './log-line.ts';

const everyMs = { terminal: 250, log: 5_000 };

/**
 * Shows `describe()` on standard error until disposed. A terminal gets one line that is redrawn in place, and a
 * log gets a new line every few seconds.
 */
export function progressLine(describe: () => string): Disposable {
  const timer = setInterval(
    () => logLine(describe(), 'progress'),
    everyMs[process.stderr.isTTY ? 'terminal' : 'log'],
  );
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      eraseProgress();
    },
  };
}

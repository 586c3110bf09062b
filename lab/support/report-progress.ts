/** Shows a line to the user. A terminal erases a `progress` line when the next one is printed. */
export type LogLine = (line: string, kind?: 'progress') => void;

const progressIntervalMs = 10_000;

/**
 * Reports progress until disposed. The first build is slow, because it also compiles Go's standard library.
 */
export function reportProgress(logLine: LogLine, what: string): Disposable {
  const beganMs = performance.now();
  const seconds = (): number => Math.round((performance.now() - beganMs) / 1_000);
  logLine(`${what} …`, 'progress');
  const timer = setInterval(
    () => logLine(`${what} … ${seconds()} s; later builds are faster`, 'progress'),
    progressIntervalMs,
  );
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

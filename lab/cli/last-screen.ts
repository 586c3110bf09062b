/** Keeps a failure until its command ends, so that no other output scrolls it away. */
import { printLine } from './log-line.ts';

let held: string[] | undefined;

/** Prints only the first failure, on disposal. A command with several lists them itself. */
export function holdFailures(): Disposable {
  held = [];
  const release = (): void => {
    process.off('exit', release);
    if (held?.[0] !== undefined) printLine(held[0]);
    held = undefined;
  };
  // A second Ctrl-C exits at once.
  process.once('exit', release);
  return { [Symbol.dispose]: release };
}

export function printLast(screen: string): void {
  if (held === undefined) printLine(screen);
  else held.push(screen);
}

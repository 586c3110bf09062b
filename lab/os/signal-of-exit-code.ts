import { constants } from 'node:os';

/** Returns the signal that an exit code stands for, as shells, container engines and bubblewrap report it. */
export function signalOfExitCode(code: number): NodeJS.Signals | null {
  const found = Object.entries(constants.signals).find(([, number]) => number === code - 128);
  return (found?.[0] as NodeJS.Signals | undefined) ?? null;
}

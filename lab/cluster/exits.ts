/** Decides which exits of a node are crashes, and which are excused (docs/reference/membership.md#exits). */
import { parseExitOutput } from '../formats/history/exit-output.ts';
import type { ExitExcuse } from '../formats/history/history.ts';
import type { NodeExit } from './cluster.ts';

type End = Omit<NodeExit, 'node'>;

/** A program may shut down by sending itself one of these. */
const shutdownSignals = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 };
/** Shells and container engines report a signal as 128 plus its number. */
const signalBase = 128;
const signalMax = 64;
const panicCodes = { go: 2, rust: 101 };

/** An error code alone is no crash: etcd exits with 1 if it is started after its removal. */
export function isCrash({ code, signal, limit, output }: End): boolean {
  if (limit !== undefined) return true;
  if (signal !== null) return !(signal in shutdownSignals);
  const number = (code ?? 0) - signalBase;
  if (number > 0 && number <= signalMax) return !Object.values(shutdownSignals).includes(number);
  const { crash } = parseExitOutput(output);
  // A long dump pushes the panic's message out of the output, and a wrapper may hide the exit code.
  if (/^goroutine \d+ .*\]:$/m.test(output)) return code === panicCodes.go || crash !== undefined;
  if (code === panicCodes.rust) return true;
  // A node that has logged something else since the exception has survived it.
  const last = output.trimEnd().split('\n').at(-1) ?? '';
  if (last.startsWith('Node.js v')) return true;
  return code !== 0 && crash !== undefined && (crash.endsWith(last) || /^(?:\s|note: )/.test(last));
}

/**
 * Returns the excuse if it covers this exit. A node may abort if the lab has broken its storage. One that is merely
 * no member must exit in an orderly way.
 */
export function validExcuse(end: End, excuse: ExitExcuse | undefined): ExitExcuse | undefined {
  return excuse === 'no-member' && isCrash(end) ? undefined : excuse;
}

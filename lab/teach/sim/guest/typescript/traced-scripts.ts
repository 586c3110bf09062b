/** Prepares the field `scripts` of the event `start`. A TypeScript starter's process has no parser of its own. */
import type { GuestProgram } from '../guest.ts';
import { stripTypes } from './strip-types.ts';
import { traceScript } from './trace-script.ts';
import type { SourceFile } from '../../../../formats/source-location.ts';

type Scripts = Readonly<Record<string, string>>;

const prepared = new WeakMap<readonly SourceFile[], Scripts>();

export function tracedScripts({ launch, sources }: GuestProgram): Scripts | undefined {
  const files = sources.filter(({ path }) => path.endsWith('.ts'));
  if (typeof launch === 'function' || files.length === 0) return undefined;
  if (!prepared.has(sources)) prepared.set(sources, Object.fromEntries(files.flatMap(traced)));
  return prepared.get(sources);
}

function traced({ path, text }: SourceFile): [string, string][] {
  try {
    return [[path, traceScript(stripTypes(text), path.slice(path.lastIndexOf('/') + 1))]];
  } catch {
    // The process then loads the file itself, and reports a syntax error in Node's own words.
    return [];
  }
}

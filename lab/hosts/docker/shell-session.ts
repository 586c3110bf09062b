/** Runs scripts side by side in one long-lived `sh`. To start each through the container engine would cost far more than the script. */
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import type { RootShell } from '../../disks/loop-disk.ts';
import { shellWord } from '../../support/shell-word.ts';

/** Stands for a line break in a report. */
const separator = '\x1e';

/** Prints "ID CODE ERRORS" as one line, which is short enough not to mix with that of another script. */
const definitions = String.raw`
run() {
  id=$1
  shift
  errors=$(sh -c "$@" 2>&1 >/dev/null </dev/null)
  code=$?
  [ -z "$errors" ] || errors=$(printf %s "$errors" | tail -c 2000 | tr '\n' '\036')
  printf '%s %s %s\n' "$id" "$code" "$errors"
}
`;

/** @param output the shell's standard output. When it ends, all scripts that have not reported are rejected. */
export function shellSession(input: Writable, output: Readable): RootShell {
  const running = new Map<string, PromiseWithResolvers<undefined>>();
  let [scripts, hasEnded] = [0, false];
  const ended = (): Error => new Error('the shell has ended');
  createInterface({ input: output })
    .on('line', (line) => {
      const [id = '', code, ...errors] = line.split(' ');
      if (code === '0') running.get(id)?.resolve(undefined);
      else
        running
          .get(id)
          ?.reject(new Error(`exit code ${code}\n${errors.join(' ').replaceAll(separator, '\n')}`));
      running.delete(id);
    })
    .on('close', () => {
      hasEnded = true;
      for (const { reject } of running.values()) reject(ended());
    });
  input.write(definitions);
  return (script, ...parameters) => {
    if (hasEnded) return Promise.reject(ended());
    const [id, result] = [String((scripts += 1)), Promise.withResolvers<undefined>()];
    running.set(id, result);
    input.write(`run ${id} ${[script, 'sh', ...parameters].map(shellWord).join(' ')} &\n`);
    return result.promise;
  };
}

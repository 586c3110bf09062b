/** A container whose first process is a shell. A script takes a millisecond there, and `docker exec` a hundred. */
import type { Duplex } from 'node:stream';
import type Docker from 'dockerode';
import type { StartedTestContainer } from 'testcontainers';
import { LabError } from '../../support/lab-error.ts';
import { attachInput } from './engine.ts';
import { LabContainer } from './lab-container.ts';

/** Only ends a hang. It must exceed a few commands in a container on a busy machine. */
const scriptTimeoutMs = 60_000;
const endMarker = 'raft-lab-exit-code';
const endLine = new RegExp(`${endMarker} (\\d+)\n`);

export interface ShellContainer {
  readonly started: StartedTestContainer;
  /** Resolves when the container has exited. */
  readonly failure: Promise<LabError>;
  /** Runs a script after all earlier ones, and returns its output. Rejects with `LabError('links')`. */
  run(script: string, input?: string): Promise<string>;
}

export async function startShell(
  engine: Docker,
  image: string,
  configure: (container: LabContainer) => LabContainer,
): Promise<ShellContainer> {
  const waiting: PromiseWithResolvers<string>[] = [];
  let unread = '';
  function write(chunk: Buffer): void {
    unread += chunk.toString();
    for (let end = endLine.exec(unread); end !== null; end = endLine.exec(unread)) {
      const [script, output] = [waiting.shift(), unread.slice(0, end.index)];
      unread = unread.slice(end.index + end[0].length);
      if (end[1] === '0') script?.resolve(output);
      else script?.reject(new LabError('links', output.trim()));
    }
  }
  const container = configure(new LabContainer(engine, image, { write }))
    .withOpenStdin()
    .withEntrypoint(['/bin/sh']);
  const started = await container.start();
  const commands: Duplex = await attachInput(engine.getContainer(started.getId()));
  const errorOf = (problem: string): LabError =>
    new LabError('links', `The lab's container ${started.getName().slice(1)} ${problem}. Run again.`);
  let exit: LabError | undefined;
  const failure = container.waitForEnd().then(({ code }) => {
    exit = errorOf(`exited with code ${code}`);
    commands.destroy();
    for (const script of waiting.splice(0)) script.reject(exit);
    return exit;
  });
  return {
    started,
    failure,
    async run(script, input = '') {
      if (exit !== undefined) throw exit;
      const result = Promise.withResolvers<string>();
      waiting.push(result);
      commands.write(`{ ${script}\n} 2>&1 <<'INPUT'\n${input}\nINPUT\necho ${endMarker} $?\n`);
      const timer = setTimeout(() => result.reject(errorOf('does not respond')), scriptTimeoutMs);
      return result.promise.finally(() => clearTimeout(timer));
    },
  };
}

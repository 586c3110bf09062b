import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { CommandResult, Exec } from '../../adapters/adapter.ts';
import { EndpointError } from '../../adapters/endpoint.ts';
import { execCharactersMax } from '../supervisor/node-host.ts';

/** The engine cannot kill such a command, so those that hang would pile up. */
const runningMax = 8;

/** Runs an adapter's commands in a node's current container. */
export function containerExec(engine: Docker, containerOf: () => Docker.Container | undefined): Exec {
  let running = 0;
  return async (argv, timeoutMs) => {
    const container = containerOf();
    if (container === undefined) throw new Error('the node has no container');
    if (running >= runningMax)
      throw new Error(`${running} earlier commands are still running in the container`);
    running++;
    const pending = execute(engine, container, argv).finally(() => running--);
    const result = await Promise.race([pending, sleep(timeoutMs, undefined, { ref: false })]);
    if (result === undefined)
      throw new EndpointError('timeout', `${argv[0]} did not exit within ${timeoutMs} ms`);
    return result;
  };
}

/** Runs a command in a container, without a time limit. */
async function execute(
  engine: Docker,
  container: Docker.Container,
  argv: readonly string[],
): Promise<CommandResult> {
  const execution = await container.exec({ Cmd: [...argv], AttachStdout: true, AttachStderr: true });
  const stream = await execution.start({});
  const output = { stdout: '', stderr: '' };
  const sinkFor = (name: keyof typeof output): Writable =>
    new Writable({
      write(chunk: Buffer, _encoding, done) {
        if (output[name].length < execCharactersMax) output[name] += chunk.toString();
        done();
      },
    });
  engine.modem.demuxStream(stream, sinkFor('stdout'), sinkFor('stderr'));
  // If the stream breaks, the exit code still shows the outcome.
  await finished(stream, { writable: false }).catch(() => undefined);
  return { code: (await execution.inspect()).ExitCode, ...output };
}

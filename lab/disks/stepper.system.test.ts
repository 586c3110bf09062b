/** @background */
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from '@jest/globals';
import { buildProgram } from '../os/c-program.ts';
import { testOnLinux } from '../support/testing/test-with.ts';
import { recorderCommand } from './recorder-command.ts';
import { Stepper } from './stepper.ts';
import { workingRecorder } from './working-recorder.ts';

const ways = ['condition', 'deadline', 'epoll', 'poll', 'select', 'signal', 'sleep', 'socket', 'timerfd'];

testOnLinux('the recorder')(
  'each way to wait follows the clock, in a static program behind a shell that forks',
  async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-steps-'));
    const [program, socketPath, output] = [
      await workingRecorder(),
      join(folder.path, 'steps'),
      join(folder.path, 'output'),
    ];
    const addresses = { peers: new Map(), listenPeer: '', listenClient: '' };
    // Once the stepper is disposed of, the recorder ends the program.
    using stepper = await Stepper.create({ stepping: 'stepped', program, socketPath, ...addresses });
    const waits = await buildProgram(new URL('testdata/waits', import.meta.url));
    const [, ...options] = recorderCommand(program, { socketPath });
    const file = openSync(output, 'a');
    stepper.beginIncarnation();
    spawn(program, [...options, 'sh', '-c', '"$0"; true', waits], { stdio: ['ignore', file, file] });
    closeSync(file);
    const printed = () =>
      readFileSync(output, 'utf8')
        .split('\n')
        .filter(Boolean)
        .toSorted()
        .map((line) => line.split(' '));

    await stepper.attached;
    await stepper.run(0);
    await sleep(400);
    await stepper.run(250);
    expect(printed()).toEqual([]);
    await stepper.run(100);
    expect(printed().map(([name]) => name)).toEqual(ways);
    for (const ms of printed().flatMap(([, ...times]) => times.map(Number)))
      expect(Math.floor((ms + 1) / 50)).toBe(6);
    expect(stepper.problem).toBeUndefined();
  },
);

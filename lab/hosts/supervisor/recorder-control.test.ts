import { randomUUID } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { NodeStartError, type ClusterOptions } from '../../cluster/cluster.ts';
import { RecorderLimit, RecorderSkip } from '../../disks/recording.ts';
import { RecorderControl } from './recorder-control.ts';

type Launch = 'ready' | 'cancelled' | NodeStartError['reason'];

/** Returns a function that makes the cluster of a new program, and starts one of its nodes with these launches. */
function newProgram() {
  const options = { source: { kind: 'image', image: randomUUID() }, env: {}, voters: ['n1'] };
  return async (launches: Launch[], { isFirst = true, node = 'n1' } = {}) => {
    const control = new RecorderControl(options as unknown as ClusterOptions, () =>
      Promise.reject(new Error('no trial is expected')),
    );
    const steps: string[] = [];
    const note = (step: string) => Promise.resolve(void steps.push(step));
    let [isBypassed, isCancelled] = [false, false];
    const disk = {
      isRebuilt: false,
      bypassRecorder: (bypasses: boolean) => void (isBypassed = bypasses),
      markNextStart: () => () => note('rewind'),
    };
    const launch = async (): Promise<void> => {
      await note(isBypassed ? 'plain' : 'recorded');
      const result = launches.shift() ?? 'ready';
      isCancelled = result === 'cancelled';
      if (result !== 'ready')
        throw new NodeStartError(
          node,
          result === 'cancelled' ? 'exited' : result,
          '',
          `launch ${steps.length}`,
        );
    };
    const error = await control
      .start(node, disk, { isFirst, isCancelled: () => isCancelled, launch, kill: () => note('kill') })
      .catch((thrown: unknown) => thrown);
    return { steps: steps.join(' '), error, skip: control.skip };
  };
}

const blamed = { error: expect.objectContaining({ output: 'launch 1' }), skip: undefined };
const givenUp = { error: expect.any(RecorderLimit), skip: expect.any(RecorderSkip) };

test('a node that starts is launched once', async () => {
  expect(await newProgram()(['ready'])).toEqual({ steps: 'recorded' });
});

test.each(['exited', 'not-ready'] as const)(
  'a first start that fails (%s) is repeated without the recorder',
  async (reason) => {
    expect(await newProgram()([reason])).toEqual({
      steps: 'recorded rewind plain',
      skip: expect.any(RecorderSkip),
    });
  },
);

test('a node that starts neither way is blamed, and later clusters do not repeat the experiment', async () => {
  const start = newProgram();
  expect(await start(['exited', 'exited'])).toEqual({ steps: 'recorded rewind plain', ...blamed });
  expect(await start(['exited'])).toEqual({ steps: 'recorded', ...blamed });
});

test.each<[string, Launch[], string, object]>([
  ['neither way', ['exited', 'exited'], 'recorded rewind plain', blamed],
  ['neither way, and may have responded to its peers', ['not-ready', 'not-ready'], 'recorded plain', blamed],
  ['by chance', ['exited', 'ready', 'ready'], 'recorded rewind plain kill rewind recorded kill', blamed],
  [
    'only without the recorder',
    ['exited', 'ready', 'exited'],
    'recorded rewind plain kill rewind recorded',
    givenUp,
  ],
])('a node that restarts %s', async (_how, launches, steps, result) => {
  const start = newProgram();
  await start(['ready']);
  expect(await start(launches, { isFirst: false })).toEqual({ steps, ...result });
});

test('a spare node ends the test, whose disk faults have begun', async () => {
  expect(await newProgram()(['exited', 'ready', 'exited'], { node: 'n4' })).toMatchObject(givenUp);
});

test.each(['cancelled', 'bad-status'] as const)('there is no experiment after %s', async (launch) => {
  expect(await newProgram()([launch])).toEqual({ steps: 'recorded', ...blamed });
});

test.each([
  [undefined, expect.stringContaining('io_submit')],
  ['n1', undefined],
])('an incomplete record skips the disk faults of a cluster, but not of a test case: %s', (alone, reason) => {
  const control = new RecorderControl({ alone } as ClusterOptions, () => Promise.reject(new Error('unused')));
  control.checkRecords([{ problem: undefined }]);
  expect(control.skip).toBeUndefined();
  control.checkRecords([{ problem: undefined }, { problem: 'it used io_submit' }]);
  expect(control.skip?.reason).toEqual(reason);
});

import { randomUUID } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { NodeStartError, type ClusterOptions } from '../../cluster/cluster.ts';
import { RecorderLimit, RecorderSkip } from '../../disks/recording.ts';
import { RecorderControl } from './recorder-control.ts';

type Launch = 'ready' | 'cancelled' | NodeStartError['reason'];

interface Setting {
  readonly isFirst?: boolean;
  readonly node?: string;
  /** What the lab knows about the node's peers: `fake`, or whether it has sent anything to the real ones. */
  readonly peers?: 'fake' | 'uncontacted' | 'contacted';
  readonly isExcused?: boolean;
  /** Set if the recorder has rebuilt the node's directory: what the trial cluster has shown. */
  readonly rejectsRebuilt?: boolean;
}

/** Returns a function that makes the cluster of a new program, and starts one of its nodes with these launches. */
function newProgram() {
  const options = { source: { kind: 'image', image: randomUUID() }, env: {}, voters: ['n1'] };
  return async (launches: Launch[], setting: Setting = {}) => {
    const { isFirst = true, node = 'n1', peers = 'uncontacted', isExcused = false, rejectsRebuilt } = setting;
    const alone = peers === 'fake' ? node : undefined;
    const control = new RecorderControl({ ...options, alone } as unknown as ClusterOptions, () =>
      Promise.reject(new Error('no trial is expected')),
    );
    if (rejectsRebuilt !== undefined) control.findings.rejectsRebuilt = Promise.resolve(rejectsRebuilt);
    const steps: string[] = [];
    const note = (step: string) => Promise.resolve(void steps.push(step));
    let [isBypassed, isCancelled] = [false, false];
    const disk = {
      isRebuilt: rejectsRebuilt !== undefined,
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
      .start(node, disk, {
        isFirst,
        isCancelled: () => isCancelled,
        launch,
        kill: () => note('kill'),
        isExcused: () => isExcused,
        hasContactedPeers: () => Promise.resolve(peers !== 'uncontacted'),
      })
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

test('a first start that has contacted a peer is repeated on the files that it left', async () => {
  expect(await newProgram()(['exited'], { peers: 'contacted' })).toEqual({
    steps: 'recorded plain',
    skip: expect.any(RecorderSkip),
  });
});

describe.each(['fake', 'uncontacted', 'contacted'] as const)('a restart among %s peers', (peers) => {
  test.each<[string, Launch[], string, object]>([
    ['exits either way', ['exited', 'exited', 'exited'], 'recorded rewind recorded rewind plain', blamed],
    ['exits by chance', ['exited', 'ready'], 'recorded rewind recorded kill', blamed],
    [
      'exits only under the recorder',
      ['exited', 'exited', 'ready'],
      'recorded rewind recorded rewind plain kill',
      givenUp,
    ],
    ['hangs either way', ['not-ready', 'not-ready'], 'recorded plain', blamed],
    ['hangs by chance', ['not-ready', 'ready', 'ready'], 'recorded plain kill recorded kill', blamed],
    [
      'hangs only under the recorder',
      ['not-ready', 'ready', 'not-ready'],
      'recorded plain kill recorded',
      givenUp,
    ],
  ])('that %s', async (_how, launches, steps, result) => {
    const start = newProgram();
    await start(['ready']);
    expect(await start(launches, { isFirst: false, peers })).toEqual({
      steps: peers === 'fake' ? steps : steps.replaceAll(' rewind', ''),
      ...result,
    });
  });
});

test.each<[string, Setting, Launch[], object]>([
  ['rejects every rebuild', { rejectsRebuilt: true }, ['exited', 'exited', 'exited'], givenUp],
  ['accepts an exact rebuild', { rejectsRebuilt: false }, ['exited', 'exited', 'exited'], blamed],
  ['then starts on rewound files', { rejectsRebuilt: true, peers: 'fake' }, ['exited', 'ready'], blamed],
])('a node that fails on a rebuilt directory, and %s', async (_how, setting, launches, result) => {
  expect(await newProgram()(launches, { isFirst: false, ...setting })).toMatchObject(result);
});

test('a node that has been ready keeps its files', async () => {
  const { steps } = await newProgram()(['not-ready', 'ready', 'ready'], { node: 'n4' });
  expect(steps.split(' ')).toEqual(['recorded', 'rewind', 'plain', 'kill', 'recorded', 'kill']);
});

test('a spare node ends the test, whose disk faults have begun', async () => {
  expect(await newProgram()(['exited', 'exited', 'ready'], { node: 'n4' })).toMatchObject(givenUp);
});

test('a joiner whose failed start is excused shows nothing about the recorder', async () => {
  const start = newProgram();
  expect(await start(['exited'], { node: 'n4', isExcused: true })).toEqual({ steps: 'recorded', ...blamed });
  expect(await start(['exited', 'exited', 'ready'], { node: 'n4' })).toMatchObject(givenUp);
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

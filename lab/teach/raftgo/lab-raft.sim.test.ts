/** Builds the sample services on the lab's Raft, after making them depend on what students often add to their own. */
import { expect, test } from '@jest/globals';
import { mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeService } from '../../../examples/mit/services/write-service.ts';
import { applyPatch } from '../../../examples/mit/write-solution.ts';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { clockedSimulator } from '../../sim/stages/sim-testbed.ts';
import { buildServiceTestbed } from '../stages/service-testbed.ts';
import { bridgeFile } from './overlay.ts';
import { serviceAt } from './service-folder.ts';
import { describeWithWasm } from './testing/test-with-wasm.ts';

type Edits = Record<string, [string, string][]>;

const withTerm: [string, string] = ['CommandIndex int\n', 'CommandIndex int\n\tCommandTerm int\n'];
const setsTerm: [string, string] = [
  'rf.lastApplied++',
  'rf.lastApplied++\nmessage.CommandTerm = rf.log[rf.lastApplied-rf.snapshotIndex].Term',
];
const adds = (method: string): [string, string] => [
  'func (rf *Raft) Kill',
  `func (rf *Raft) ${method}\n\nfunc (rf *Raft) Kill`,
];
const demands = (condition: string, next: string): [string, string] => [
  next,
  `if !(${condition}) { panic("an addition has no value") }\n${next}`,
];

/** Returns why the edited service cannot be judged on the lab's Raft, with and without snapshots. */
async function misfitsOf(lab: 'kvraft' | 'kvraft1', edits: Edits): Promise<(string | undefined)[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-service-'));
  const service = await writeService(folder.path, lab);
  await mkdir(join(service, '../raftapi'));
  await writeFile(
    join(service, '../raftapi/api.go'),
    lab === 'kvraft1' ? await bridgeFile('raftapi/raftapi.go') : 'package raftapi',
  );
  for (const [name, changes] of Object.entries(edits)) {
    const file = join(service, '..', name);
    const files = new Map([[file, await readFile(file, 'utf8')]]);
    applyPatch({ file, changes }, files);
    await writeFile(file, files.get(file) ?? '');
  }
  const course = await serviceAt(service);
  if (course === undefined) throw new Error('there is no service');
  const own = clockedSimulator(
    await buildServiceTestbed(nodeSpec({ course: service }), course, new AbortController().signal),
  );
  if ('reason' in own || own.onLabRaft === undefined) throw new Error(JSON.stringify(own));
  const controls = [await own.onLabRaft('kv'), await own.onLabRaft('kv-snapshots')];
  return controls.map((control) => ('reason' in control ? control.reason : undefined));
}

describeWithWasm()("the lab's Raft", () => {
  test('offers a term, an exported field and a hint at the leader', async () => {
    const misfits = await misfitsOf('kvraft', {
      'raft/raft.go': [
        withTerm,
        setsTerm,
        adds('Leader() int { return rf.leaderID }'),
        ['\tdead ', '\tleaderID int\n\tMe int\n\tdead '],
        ['me: me,', 'me: me, Me: me,'],
      ],
      'raft/election.go': [['rf.role = leader', 'rf.role = leader\nrf.leaderID = rf.me']],
      'kvraft/server.go': [
        demands('message.CommandTerm > 0', 'op, index := message'),
        demands('!leads || kv.rf.Leader() == kv.rf.Me', 'if reply.IsAccepted ='),
      ],
    });
    expect(misfits).toEqual([undefined, undefined]);
  });

  test('fills a field of raftapi, and implements a method of its interface', async () => {
    const misfits = await misfitsOf('kvraft1', {
      'raftapi/api.go': [withTerm, ['PersistBytes() int', 'PersistBytes() int\n\tLength() int']],
      'raft1/raft.go': [setsTerm],
      'kvraft1/rsm/rsm.go': [demands('message.CommandTerm > 0', 'op := message')],
    });
    expect(misfits).toEqual([undefined, undefined]);
  });

  test('keeps the errors of the build', async () => {
    const misfits = await misfitsOf('kvraft', {
      'raft/raft.go': [['\tdead ', '\tRounds int\n\tdead ']],
      'kvraft/server.go': [['op, index := message', '_ = kv.rf.Rounds\nop, index := message']],
    });
    expect(misfits[0]).toMatch(/server\.go:\d+.*Rounds undefined/);
  });
});

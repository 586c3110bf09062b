/** Tests that a cluster's links capture messages and inject faults on single messages. */
import { expect, test } from '@jest/globals';
import { mkdtemp, mkdtempDisposable, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messagesFile, readMessages, type MessageLine } from '../../formats/history/messages.ts';
import type { MessageEffect } from '../../network/links.ts';
import type { CreateCluster, NodeSource } from '../../cluster/cluster.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { optionsOf } from '../testdata/options.ts';

const nodes = ['n1', 'n2', 'n3'];
const flows = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));

/** @param source returns the command or image that runs the lab's reference node */
export function testMessages(create: CreateCluster, source: () => Promise<NodeSource>): void {
  test('drops one message between nodes, and captures it together with the others', async () => {
    const logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
    const live: MessageLine[] = [];
    try {
      {
        await using cluster = await create({
          runId: `messages-${process.pid}`,
          source: await source(),
          ...optionsOf(...nodes),
          logDirectory,
          strikesMessages: true,
        });
        const inject = async (name: string, of: MessageEffect['of'], how: MessageEffect['how']) => {
          const effect = { kind: 'message', of, answer: true, how } as const;
          await cluster.links.impose(
            name,
            flows.map((flow) => ({ flow, effect })),
          );
        };
        const isMet = (name: string): Promise<void> =>
          eventually(async () => expect(await cluster.links.hasMet?.(name)).toBe(true));
        await inject('a vote', 'RequestVote', 'lose');
        await Promise.all(nodes.map((node) => cluster.start(node)));
        await isMet('a vote');
        await cluster.links.onMessage?.((line) => live.push(line) === 0);
        // AppendEntries responses occur only if a leader is elected despite the lost vote.
        await inject('an acknowledgement', 'AppendEntries', 'hold');
        await isMet('an acknowledgement');
        await cluster.links.reset();
        // A quiet cluster sends only heartbeats, which are not passed on, so let it hold an election.
        await cluster.links.impose(
          'cut',
          flows.map((flow) => ({ flow, effect: { kind: 'hold' } })),
        );
        await eventually(() => expect(live.filter((line) => 'call' in line)).not.toEqual([]));
      }
      const { passed: captured } = readMessages(await readFile(join(logDirectory, messagesFile), 'utf8'));
      const lost = captured.filter((passed) => 'lost' in passed);
      expect(lost).toHaveLength(1);
      expect(lost[0]).toHaveProperty('answer.voteGranted');
      expect(captured.filter((passed) => 'unheard' in passed)).toEqual([]);
      expect(captured).toEqual(expect.arrayContaining(live));
      expect(live).not.toContainEqual(lost[0]);
      // The captured messages are in time order.
      expect(captured.map(({ time }) => time)).toEqual(
        captured.map(({ time }) => time).toSorted((a, b) => a - b),
      );
    } finally {
      await rm(logDirectory, { recursive: true });
    }
  });

  test('a message is recorded as lost exactly if a partition dropped it', async () => {
    await using logs = await mkdtempDisposable(join(tmpdir(), 'raft-lab-logs-'));
    {
      const options = { ...optionsOf(...nodes), logDirectory: logs.path, strikesMessages: true };
      await using cluster = await create({
        runId: `dropped-${process.pid}`,
        source: await source(),
        ...options,
      });
      // n1 receives everything, but all its requests and responses are dropped.
      const fromN1 = flows.filter(({ from }) => from === 'n1');
      await cluster.links.impose(
        'mute',
        fromN1.map((flow) => ({ flow, effect: { kind: 'black-hole' } })),
      );
      await cluster.start('n1');
      await Promise.all(['n2', 'n3'].map((node) => cluster.start(node)));
      const status = () =>
        cluster.endpoint('n1', 'observer').send({ method: 'GET', path: '/status', timeoutMs: 1_000 });
      await eventually(async () =>
        expect(JSON.parse((await status()).body)).toHaveProperty('leader', expect.any(String)),
      );
    }
    const { passed } = readMessages(await readFile(join(logs.path, messagesFile), 'utf8'));
    const calls = passed.filter((line) => 'call' in line);
    const responses = passed.filter((line) => 'answer' in line);
    const senders = [
      ...calls.map(({ from, lost }) => ({ sender: from, lost })),
      ...responses.map(({ re, lost }) => ({ sender: calls.find(({ id }) => id === re)?.to, lost })),
    ];
    expect(responses.filter(({ lost }) => lost)).not.toEqual([]);
    expect(senders.filter(({ sender, lost }) => (sender === 'n1') !== (lost === true))).toEqual([]);
  });
}

import { expect, test } from '@jest/globals';
import { MemoryDisk } from '../machine/memory-disk.ts';
import { errno, NodeFiles } from './node-files.ts';

function open(disk = new MemoryDisk()) {
  const counts = { printedBytes: 0, flushes: 0 };
  const host = {
    disk,
    print: ({ length }: Buffer) => (counts.printedBytes += length),
    flushed: () => (counts.flushes += 1),
  };
  const files = new NodeFiles(host, () => undefined);
  const write = (path: string, data: Buffer, offset = 0) => {
    files.create(path, 'regular');
    const error = files.find(path)?.write(data, offset);
    files.find(path)?.flush();
    return error;
  };
  return { files, counts, disk, write };
}

test('a log is printed, and affects neither the disk nor the next incarnation', () => {
  const { write, counts, disk } = open();
  disk.failure = 'full';
  expect(write('tmp/raft.log', Buffer.from('text'))).toBe(0);
  expect({ ...counts, diskBytes: disk.bytes }).toEqual({ printedBytes: 4, flushes: 0, diskBytes: 0 });
  expect(open(disk).files.find('tmp/raft.log')).toBeUndefined();
});

test('a file in the data folder is not printed, and outlives the incarnation', () => {
  const { write, counts, disk } = open();
  write('data/state', Buffer.from('text'));
  expect(counts).toEqual({ printedBytes: 0, flushes: 1 });
  expect(open(disk).files.list('data')).toEqual(['state']);
});

test('a huge log is printed in full, but not kept', () => {
  const { files, write, counts } = open();
  const mebibyte = Buffer.alloc(2 ** 20);
  for (let at = 0; at < 6; at += 1) expect(write('raft.log', mebibyte, at * 2 ** 20)).toBe(0);
  expect(write('raft.log', mebibyte, 2 ** 50)).toBe(0);
  expect([counts.printedBytes, files.find('raft.log')?.size()]).toEqual([7 * 2 ** 20, 4 * 2 ** 20]);
});

test('the number of files is bounded', () => {
  const { files } = open();
  const errors = Array.from({ length: 1_000 }, (_, at) => files.create(`tmp/${at}`, 'regular'));
  expect(new Set(errors)).toEqual(new Set([0, errno.noSpace]));
});

test('a folder is renamed with its contents, and removed only if it is empty', () => {
  const { files, write } = open();
  write('logs/n1/raft.log', Buffer.from('text'));
  expect(files.rename('logs', 'old')).toBe(0);
  expect([files.find('logs'), files.find('old/n1/raft.log')?.size()]).toEqual([undefined, 4]);
  expect(files.remove('old', 'folder')).toBe(errno.notEmpty);
  expect(files.rename('old', 'old/below')).toBe(errno.invalid);
  expect(files.rename('old/n1/raft.log', 'data/raft.log')).toBe(errno.otherDevice);
});

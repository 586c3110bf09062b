/** Creates folders of student submissions for tests, from a map of paths to file contents. */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { afterEach, beforeEach } from '@jest/globals';
import { readClass, type ClassOptions, type FoundClass } from '../find-submissions.ts';

/** A path that ends in a slash is an empty folder. */
export type Files = Readonly<Record<string, string | Buffer>>;

export const manifest = (name: string): string => JSON.stringify({ name, command: './node' });

export const raftGo = (version = ''): string =>
  `package raft\n\nimport "6.5840/labrpc"\n\n// ${version}\ntype Raft struct{ peers []*labrpc.ClientEnd }\n`;

export const skeletonGo = `${raftGo()}func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {\n\t// Your code here (3A, 3B).\n}\n`;

/** Gives each test of the calling file a new, empty folder for submissions. */
export function classFolder() {
  let root = '';
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'raft-lab-class-'));
    await mkdir(path());
  });
  afterEach(() => rm(root, { recursive: true, force: true }));
  const path = (name = ''): string => join(root, 'class', name);
  const write = async (files: Files): Promise<void> => {
    for (const [name, content] of Object.entries(files)) {
      await mkdir(name.endsWith('/') ? path(name) : dirname(path(name)), { recursive: true });
      if (!name.endsWith('/')) await writeFile(path(name), content);
    }
  };
  const read = async (files: Files = {}, options: Partial<ClassOptions> = {}): Promise<FoundClass> => {
    await write(files);
    return readClass(path(), { out: path('../grades'), ...options });
  };
  return { path, write, read };
}

/**
 * Maps each submission's id to its selected file. If no file was selected, maps it to who is at fault: `lab`
 * or `student`.
 */
export function selectedIn({ submissions }: FoundClass): Record<string, string | undefined> {
  return Object.fromEntries(
    submissions.map(({ id, selectedFile, manifest: node }) => [
      id,
      'problem' in node ? (node.cause ?? 'student') : selectedFile,
    ]),
  );
}

interface ZipOptions {
  /** The encoding of file names. With `latin1`, each character of a name is written as one raw byte. */
  readonly encoding?: 'utf8' | 'latin1';
  /** The host system in the zip header: 0 is FAT, and 3 is Unix. */
  readonly system?: number;
  readonly method?: number;
}

/** Builds an uncompressed zip archive. Unlike the `zip` command, this function accepts any file name. */
export function zipOf(files: Files, { encoding = 'utf8', system = 0, method = 0 }: ZipOptions = {}): Buffer {
  const short = (...values: number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer);
  const long = (...values: number[]): Buffer => Buffer.from(Uint32Array.from(values).buffer);
  let [contents, directory] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [path, content] of Object.entries(files)) {
    const [name, data] = [Buffer.from(path, encoding), Buffer.from(content)];
    const fields = [
      short(20, 0, method, 0, 33),
      long(crc32(data), data.length, data.length),
      short(name.length, 0),
    ];
    const attributes = system === 0 ? 0 : 0o100_644 * 2 ** 16;
    directory = Buffer.concat([
      ...[directory, Buffer.from('PK\x01\x02'), short(system * 256 + 20), ...fields],
      ...[short(0, 0, 0), long(attributes, contents.length), name],
    ]);
    contents = Buffer.concat([contents, Buffer.from('PK\x03\x04'), ...fields, name, data]);
  }
  const count = Object.keys(files).length;
  const end = [short(0, 0, count, count), long(directory.length, contents.length), short(0)];
  return Buffer.concat([contents, directory, Buffer.from('PK\x05\x06'), ...end]);
}

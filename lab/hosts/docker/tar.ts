/** The tar archives in which the container engine sends and receives files. */
const blockBytes = 512;
/** The offsets of a header's fields. */
const fields = {
  name: 0,
  mode: 100,
  uid: 108,
  gid: 116,
  size: 124,
  time: 136,
  sum: 148,
  type: 156,
  magic: 257,
  prefix: 345,
};

interface TarFile {
  readonly name: string;
  readonly modifiedMs: number;
  readonly content: Buffer;
  /** Returns a member with this file's name, owner and mode. */
  readonly withContent: (content: Uint8Array) => Buffer;
}

export function tarArchive(members: readonly Buffer[]): Buffer {
  return Buffer.concat([...members, Buffer.alloc(2 * blockBytes)]);
}

/** Returns the tar blocks for a file or, without `content`, a directory. Every user may write to it. */
export function tarMember(name: string, content?: Buffer): Buffer {
  const header = Buffer.alloc(blockBytes);
  header.write(name, fields.name);
  header.write(content === undefined ? '0000777\0' : '0000666\0', fields.mode);
  header.write('0000000\0', fields.uid);
  header.write('0000000\0', fields.gid);
  header.write('00000000000\0', fields.time);
  header.write(content === undefined ? '5' : '0', fields.type);
  header.write('ustar\x0000', fields.magic);
  return memberOf(header, content ?? Buffer.alloc(0));
}

/** Returns the regular files of a ustar or pax archive. */
export function filesInTar(archive: Buffer): TarFile[] {
  const files: TarFile[] = [];
  let paxMember: Buffer = Buffer.alloc(0);
  for (let at = 0; (archive[at] ?? 0) !== 0;) {
    const header = archive.subarray(at, at + blockBytes);
    const text = (from: number, length: number): string =>
      header.toString('utf8', from, from + length).replace(/\0.*/s, '');
    const size = Number.parseInt(text(fields.size, 12), 8);
    const member = archive.subarray(at, (at += memberBytes(size)));
    const [type, extension] = [text(fields.type, 1), paxMember];
    paxMember = type === 'x' ? member : Buffer.alloc(0);
    if (type !== '0') continue;
    const longName = /^\d+ path=(.*)$/m.exec(extension.toString('utf8', blockBytes))?.[1];
    files.push({
      name: longName ?? [text(fields.prefix, 155), text(fields.name, 100)].filter(Boolean).join('/'),
      modifiedMs: 1_000 * Number.parseInt(text(fields.time, 12), 8),
      content: member.subarray(blockBytes, blockBytes + size),
      withContent: (content) => Buffer.concat([extension, memberOf(header, content)]),
    });
  }
  return files;
}

function memberBytes(size: number): number {
  return (1 + Math.ceil(size / blockBytes)) * blockBytes;
}

function memberOf(header: Buffer, content: Uint8Array): Buffer {
  const blocks = Buffer.concat([header, content], memberBytes(content.length));
  blocks.write(`${content.length.toString(8).padStart(11, '0')}\0`, fields.size);
  blocks.write(' '.repeat(8), fields.sum);
  const sum = blocks.subarray(0, blockBytes).reduce((total, byte) => total + byte, 0);
  blocks.write(`${sum.toString(8).padStart(6, '0')}\0 `, fields.sum);
  return blocks;
}

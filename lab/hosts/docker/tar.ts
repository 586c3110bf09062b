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

export interface TarAttributes {
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
  readonly modifiedMs?: number;
  /** Makes the member a symbolic link to this path. */
  readonly link?: string | undefined;
}

/** Returns the tar blocks for a file or, without `content`, a directory. By default, every user may write to it. */
export function tarMember(name: string, content?: Buffer, attributes: TarAttributes = {}): Buffer {
  const { mode = content === undefined ? 0o777 : 0o666, uid = 0, gid = 0, modifiedMs = 0, link } = attributes;
  const headerOf = (type: string): Buffer => {
    const header = Buffer.alloc(blockBytes);
    const octal = (value: number, digits: number): string => value.toString(8).padStart(digits, '0');
    header.write(name, fields.name, fields.mode - fields.name);
    header.write(octal(mode & 0o7777, 7), fields.mode);
    header.write(octal(0, 7), fields.uid);
    header.write(octal(0, 7), fields.gid);
    header.write(octal(Math.max(0, Math.floor(modifiedMs / 1_000)), 11), fields.time);
    header.write(type, fields.type);
    header.write('ustar\x0000', fields.magic);
    return header;
  };
  // Unlike the header's fields, pax records have no size limit.
  const records = Object.entries({ path: name, uid, gid, ...(link !== undefined && { linkpath: link }) })
    .map(([key, value]) => paxRecord(` ${key}=${value}\n`))
    .join('');
  const type = link === undefined ? (content === undefined ? '5' : '0') : '2';
  return Buffer.concat([
    memberOf(headerOf('x'), Buffer.from(records)),
    memberOf(headerOf(type), content ?? Buffer.alloc(0)),
  ]);
}

/** A record begins with its length, which includes the digits of that number. */
function paxRecord(rest: string): string {
  const bytes = Buffer.byteLength(rest);
  return `${bytes + String(bytes + String(bytes).length).length}${rest}`;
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

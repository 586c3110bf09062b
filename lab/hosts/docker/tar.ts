/** The tar archives in which the container engine sends and receives files. */
import { constants } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';

export interface TarAttributes {
  /** By default, every user may write. */
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
  readonly modifiedMs?: number;
}

/** A file has `content`, a symbolic link has `link`, and a directory has neither. */
export interface TarMember extends TarAttributes {
  readonly name: string;
  readonly content?: Buffer | undefined;
  readonly link?: string | undefined;
}

type TarFile = Required<TarAttributes> & { readonly name: string; readonly content: Buffer };

export async function tarArchive(members: readonly TarMember[]): Promise<Buffer> {
  const archive = pack();
  const bytes = buffer(archive);
  for (const {
    name,
    content,
    link,
    mode = content ? 0o666 : 0o777,
    uid = 0,
    gid = 0,
    modifiedMs = 0,
  } of members) {
    const type = link === undefined ? (content ? constants.S_IFREG : constants.S_IFDIR) : constants.S_IFLNK;
    const mtime = new Date(Math.max(0, modifiedMs));
    // Unlike the header's fields, pax records hold ids of any size.
    const header = { name, linkname: link ?? '', mode: type | mode, mtime, pax: { uid, gid } };
    // The library recurses through waiting entries, so thousands of them would overflow the stack.
    await new Promise((resolve) => archive.entry(header, content ?? '', resolve));
  }
  archive.finalize();
  return bytes;
}

/** Returns the regular files of an archive. */
export async function filesInTar(archive: Buffer): Promise<TarFile[]> {
  const entries = extract();
  entries.end(archive);
  const files: TarFile[] = [];
  for await (const entry of entries) {
    const { type, name, mode, mtime, pax } = entry.header;
    const { uid, gid } = { ...entry.header, ...(pax as Partial<Record<'uid' | 'gid', string>> | null) };
    const content = await buffer(entry);
    if (type === 'file')
      files.push({ name, content, mode, uid: Number(uid), gid: Number(gid), modifiedMs: mtime.getTime() });
  }
  return files;
}

/**
 * Unpacks an archive that a student handed in, with the system's own tools. Both write nothing outside the
 * folder, make links last, and drop the bits by which a program takes its owner's rights.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { buildLimits, BuildWatch } from '../../cluster/build-watch.ts';
import { diskUseOf } from '../../cluster/process/disk-bytes.ts';
import { LabError } from '../../lab-error.ts';
import { makeFolder } from '../../make-folder.ts';
import { FolderError, type FolderEntry } from '../../read-folder.ts';
import { contentDigest } from './content-digest.ts';
import { submissionLimits } from './submission.ts';

type Command = readonly [program: string, ...parameters: string[]];
interface Tool {
  readonly names: RegExp;
  readonly command: (archive: string, into: string) => Command;
  /** Its exit codes for an archive that is unpacked, perhaps with a warning. */
  readonly unpacked: readonly (number | null)[];
}

/** If root unpacks, tar would keep the archive's owners and modes. */
const asGrader = ['--no-same-owner', '--no-same-permissions'];

const tools: readonly Tool[] = [
  {
    names: /\.zip$/i,
    // An empty password, since it would ask for one.
    command: (archive, into) => ['unzip', '-qq', '-o', '-P', '', archive, '-d', into],
    unpacked: [0, 1],
  },
  {
    names: /\.(?:tar|tgz|tar\.(?:gz|bz2|xz|zst))$/i,
    command: (archive, into) => ['tar', ...asGrader, '-xf', archive, '-C', into],
    unpacked: [0],
  },
];

/** Archives that somebody has to unpack by hand. */
const others = /\.(?:rar|7z|gz|xz|bz2)$/i;

const limits = {
  ...buildLimits,
  timeMs: 60_000,
  diskBytes: submissionLimits.bytesMax,
  files: submissionLimits.entriesMax,
};

export function isArchive(name: string): boolean {
  return others.test(name) || tools.some(({ names }) => names.test(name));
}

/** `raft` for `raft.tar.gz` */
export function withoutEnding(name: string): string {
  return name.replace(/(?:\.tar)?\.\w+$/i, '');
}

/**
 * Resolves with the folder of its content. An archive is unpacked once.
 * @param archive is in `directory`; @param folder the place for the folders of all archives
 * @throws FolderError if the archive is the reason, and LabError `environment` if this machine is
 */
export async function unpack(directory: string, archive: FolderEntry, folder: string): Promise<string> {
  const name = basename(archive.path);
  const tool = tools.find(({ names }) => names.test(name));
  if (tool === undefined)
    throw new FolderError(`${name} cannot be unpacked here. Hand in a zip or a tar.gz.`);
  const to = join(folder, await contentDigest(directory, [archive]));
  if (existsSync(to)) return to;
  await makeFolder(folder);
  const half = await mkdtemp(join(folder, '.half-'));
  try {
    await run(tool, join(directory, archive.path), half);
    // Another grader may have been faster.
    await rename(half, to).catch((error: unknown) => {
      if (!existsSync(to)) throw error;
    });
    return to;
  } finally {
    await rm(half, { recursive: true, force: true });
  }
}

async function run({ command, unpacked }: Tool, archive: string, into: string): Promise<void> {
  const [program, ...parameters] = command(archive, into);
  const name = basename(archive);
  using watch = new BuildWatch(limits, new AbortController().signal, () => diskUseOf(into));
  const child = spawn(program, parameters, { stdio: ['ignore', 'ignore', 'pipe'] });
  child.stderr.on('data', (chunk: Buffer) => watch.write(chunk));
  const ended = new Promise<string | undefined>((resolve, reject) => {
    child.once('error', () =>
      reject(
        new LabError('environment', `There is no ${program} on this machine to unpack ${name}. Install it.`),
      ),
    );
    child.once('close', (code) =>
      resolve(unpacked.includes(code) ? undefined : watch.output.trim() || `exit code ${code}`),
    );
  });
  try {
    const problem = await watch.until(ended);
    if (problem !== undefined)
      throw new FolderError(
        `${name} cannot be unpacked: ${problem.split('\n')[0]}. Pack it anew, and hand it in again.`,
      );
  } finally {
    child.kill('SIGKILL');
  }
}

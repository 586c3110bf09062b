/**
 * Unpacks a submitted archive with the system's `unzip` or `tar`. Both tools write nothing outside the target
 * folder, create links last, and drop setuid and setgid bits.
 */
import { spawn } from 'node:child_process';
import { mkdir, open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { buildLimits, BuildWatch } from '../../../hosts/build-watch.ts';
import { diskUseOf } from '../../../os/disk-bytes.ts';
import { LabError } from '../../../support/lab-error.ts';
import { FolderError, type FolderEntry } from '../../../support/read-folder.ts';
import { contentDigest } from './content-digest.ts';
import { stemOf } from '../../../hosts/project/file-names.ts';
import { withUsableNames } from './usable-names.ts';
import { stageOnce } from './staging.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';
import { withRawNames } from './zip-names.ts';

type Command = readonly [program: string, ...parameters: string[]];
interface Tool {
  readonly names: RegExp;
  /**
   * Matches the first bytes of an archive, read as Latin-1. A match takes precedence over the file extension.
   */
  readonly magic: RegExp;
  /** @param scratch a path for a temporary file */
  readonly command: (archive: string, into: string, scratch: string) => Promise<Command>;
  /** The exit codes that mean success, possibly with warnings. */
  readonly unpacked: readonly (number | null)[];
}

/** Without these flags, tar run as root would keep the owners and modes stored in the archive. */
const asGrader = ['--no-same-owner', '--no-same-permissions'];

const tools: readonly Tool[] = [
  {
    names: /\.zip$/i,
    magic: /^PK\p{Cc}{2}/u,
    // An empty password keeps unzip from prompting for one.
    command: async (archive, into, scratch) => [
      ...(['unzip', '-qq', '-o', '-P', ''] as const),
      ...[await withRawNames(archive, scratch), '-d', into],
    ],
    unpacked: [0, 1],
  },
  {
    names: /\.(?:tar|tgz|tbz2?|txz|tar\.\w+)$/i,
    magic: /^(?:\p{Cc}\x8B|.{257}ustar)/su,
    command: (archive, into) => Promise.resolve(['tar', ...asGrader, '-xf', archive, '-C', into]),
    unpacked: [0],
  },
];

const magicBytes = 262;
const unsupportedMagic = /^(?:Rar!|7z\xBC\xAF)/;
/** `unzip`'s exit code for an unsupported compression or encryption method. */
const unsupportedMethod = 81;
/** Errors for which the machine is at fault: a full disk, a missing decompressor, or missing permissions. */
const machineFailure = /No space left|disk full|quota exceeded|Cannot exec|Permission denied/i;

const limits = {
  ...buildLimits,
  timeMs: 60_000,
  diskBytes: submissionLimits.bytesMax,
  files: submissionLimits.entriesMax,
};

/**
 * Resolves with the folder that holds the archive's content. Each archive is unpacked only once.
 * @param archive an entry of `directory`
 * @param staging the parent folder of all unpacked archives
 * @throws FolderError if the archive is invalid, and LabError `environment` if the lab cannot unpack it on
 * this machine
 */
export async function unpack(directory: string, archive: FolderEntry, staging: string): Promise<string> {
  const path = join(directory, archive.path);
  const name = basename(path);
  const tool = await toolFor(path);
  if (tool === undefined) throw cannotUnpackHere(name, 'the lab reads zip and tar archives');
  return stageOnce(staging, `archive-${await contentDigest(directory, [archive])}`, async (scratch) => {
    const raw = join(scratch, 'raw');
    await mkdir(raw);
    try {
      await run(await tool.command(path, raw, join(scratch, 'patched.zip')), tool, name, raw);
      return await withUsableNames(raw, join(scratch, 'renamed'));
    } catch (cause) {
      if (!(cause instanceof FolderError)) throw cause;
      // Blame the student only if the file name promises a zip or tar archive. A file such as `raft.go.gz`
      // may just be a single compressed file, which is unsupported rather than damaged.
      if (!tools.some(({ names }) => names.test(name))) throw cannotUnpackHere(name, cause.message);
      const message = `${name} cannot be unpacked: ${cause.message}. Create the archive again and resubmit it.`;
      throw new FolderError(message, { cause });
    }
  });
}

async function toolFor(archive: string): Promise<Tool | undefined> {
  await using file = await open(archive);
  const start = (await file.read(Buffer.alloc(magicBytes), 0, magicBytes, 0)).buffer.toString('latin1');
  if (unsupportedMagic.test(start)) return undefined;
  return tools.find(({ magic }) => magic.test(start)) ?? tools.find(({ names }) => names.test(archive));
}

function cannotUnpackHere(name: string, why: string): LabError {
  return new LabError(
    'environment',
    `${name} cannot be unpacked here: ${why}. Unpack it into a folder ${stemOf(name)} next to it, and grade again.`,
  );
}

async function run(
  [program, ...parameters]: Command,
  { unpacked }: Tool,
  name: string,
  into: string,
): Promise<void> {
  using watch = new BuildWatch(limits, new AbortController().signal, () => diskUseOf(into));
  const child = spawn(program, parameters, { stdio: ['ignore', 'ignore', 'pipe'] });
  child.stderr.on('data', (chunk: Buffer) => watch.write(chunk));
  const ended = new Promise<string | undefined>((resolve, reject) => {
    child.once('error', () =>
      reject(
        new LabError(
          'environment',
          `${program} is needed to unpack ${name}, but is not installed on this machine. Install it.`,
        ),
      ),
    );
    child.once('close', (code) =>
      resolve(unpacked.includes(code) ? undefined : watch.output.trim() || `exit code ${code}`),
    );
  });
  try {
    const problem = await watch.until(ended);
    if (problem === undefined) return;
    const [line = problem] = problem.split('\n');
    if (child.exitCode === unsupportedMethod)
      throw cannotUnpackHere(name, 'unzip does not support its compression method');
    const isMachineFailure = watch.isTimedOut || machineFailure.test(problem);
    throw isMachineFailure ? cannotUnpackHere(name, line) : new FolderError(line);
  } finally {
    child.kill('SIGKILL');
  }
}

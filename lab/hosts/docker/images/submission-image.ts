/**
 * Builds the image of a student's submission from its own Dockerfile, without a network and with resource
 * limits.
 */
import { lstat, rm } from 'node:fs/promises';
import { join, normalize, relative } from 'node:path';
import { entriesUnder } from '../../../support/entries-under.ts';
import type Docker from 'dockerode';
import { messageOf } from '../../../support/lab-error.ts';
import { BuildWatch, type BuildEnd, type BuildLimits } from '../../build-watch.ts';
import type { DiskUse } from '../../../os/disk-bytes.ts';
import { requireEngine } from '../engine.ts';
import { buildImage } from './build-image.ts';
import { problemOf } from './image-stream.ts';
import { hasImage } from './pull-image.ts';

const ignoreFile = '.dockerignore';
const ignoreFileBytesMax = 65_536;

export interface SubmissionImage {
  /** The folder with a copy of the submission. No running process may still be using it. */
  readonly directory: string;
  readonly dockerfile: string;
  readonly tag: string;
  /** Undefined for the user's own project. It is built with a network, even if its tag exists. */
  readonly limits: BuildLimits | undefined;
  /** Files and folders that are no part of the build's context, relative to `directory`. */
  readonly leftOut?: readonly string[];
  readonly signal: AbortSignal;
}

/** Rejects with `LabError('engine')` if no container engine is available. */
export async function buildSubmissionImage(image: SubmissionImage): Promise<BuildEnd> {
  const { directory, dockerfile, tag, limits, leftOut = [], signal } = image;
  const engine = await requireEngine();
  if (limits !== undefined && (await hasImage(engine, tag))) return { problem: undefined, output: '' };
  if (limits !== undefined) await dropOddIgnoreFile(directory);
  const name = normalize(dockerfile);
  const files = (await filesIn(directory)).filter(
    (file) => !leftOut.some((path) => file === path || file.startsWith(`${path}/`)),
  );
  if (!files.includes(name)) return { problem: `there is no file ${dockerfile} in the folder`, output: '' };
  const step = limits && new BuildStep(engine, limits.processes);
  using watch = new BuildWatch(limits, signal, step && (() => step.diskUse()));
  const onEvent = (event: unknown): void => {
    const text = textOf(event);
    step?.read(text);
    watch.write(text);
  };
  const problem = buildImage(
    engine,
    { tag, context: directory, dockerfile: name, files: files.filter((file) => file !== name) },
    { memoryBytes: limits?.memoryBytes, onEvent, signal: watch.over },
  ).then(() => undefined, messageOf);
  return { problem: await watch.until(problem), output: watch.output };
}

/**
 * Lists the files and symlinks in `directory`, without following symlinks. Omits pipes, sockets and names
 * that are not UTF-8, because they cannot be sent to the container engine.
 */
async function filesIn(directory: string): Promise<string[]> {
  const entries = await entriesUnder(directory);
  return entries
    .filter((entry) => entry.isFile() || entry.isSymbolicLink())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .filter((path) => !path.includes('\ufffd'));
}

/**
 * Deletes `.dockerignore` unless it is a small regular file. The file is untrusted, and is read on this
 * machine, outside any container.
 */
async function dropOddIgnoreFile(directory: string): Promise<void> {
  const path = join(directory, ignoreFile);
  const file = await lstat(path).catch(() => undefined);
  if (file === undefined || (file.isFile() && file.size <= ignoreFileBytesMax)) return;
  await rm(path, { recursive: true, force: true });
}

function textOf(event: unknown): string {
  if (typeof event !== 'object' || event === null) return '';
  return 'stream' in event ? String(event.stream) : (problemOf(event) ?? '');
}

/** The option that makes `inspect` report a container's size. It is missing from dockerode's types. */
const withSize: object = { size: true };
interface ContainerSize {
  readonly SizeRootFs?: number;
}

/**
 * Tracks the container that runs the current Dockerfile command. Docker's builder does not limit that
 * container's processes or disk usage. But the builder prints the container's ID, with which the lab can set
 * a process limit and measure the disk usage.
 */
class BuildStep {
  readonly #engine: Docker;
  readonly #processes: number;
  #container: Docker.Container | undefined;
  /** The total size at the first measurement, including the base image. */
  #firstBytes: number | undefined;
  #lastBytes = 0;

  constructor(engine: Docker, processes: number) {
    this.#engine = engine;
    this.#processes = processes;
  }

  /** @param text a chunk of the builder's output */
  read(text: string): void {
    const id = /^ ---> Running in ([0-9a-f]+)\s*$/.exec(text)?.[1];
    if (id === undefined) return;
    this.#container = this.#engine.getContainer(id);
    // The update fails if the command has already exited, in which case no limit is needed.
    this.#container.update({ PidsLimit: this.#processes }).catch(() => undefined);
  }

  /** Returns the bytes that the Dockerfile's commands have written so far, including finished layers. */
  async diskUse(): Promise<DiskUse> {
    try {
      const { SizeRootFs: bytes } = ((await this.#container?.inspect(withSize)) ?? {}) as ContainerSize;
      if (bytes !== undefined) {
        this.#firstBytes ??= bytes;
        this.#lastBytes = bytes;
      }
    } catch {
      // The Dockerfile command has exited. The files that it wrote are counted when the next command's
      // container is measured.
    }
    return { bytes: this.#lastBytes - (this.#firstBytes ?? 0), files: 0 };
  }
}

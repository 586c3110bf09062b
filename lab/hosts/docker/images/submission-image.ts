/** Builds the image of a Dockerfile. The user's own project gets the network and the limits of a graded submission. */
import { join, normalize } from 'node:path';
import type Docker from 'dockerode';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { withoutColours } from '../../../support/without-colours.ts';
import { BuildWatch, type BuildEnd, type BuildLimits } from '../../build-watch.ts';
import type { DiskUse } from '../../../os/disk-bytes.ts';
import { requireEngine, whyNoEngine } from '../engine.ts';
import { contextFiles, readSmallFile } from './build-context.ts';
import { buildImage } from './build-image.ts';
import { networkGuide, startBuildNetwork, type BuildReach } from './build-network.ts';
import { engineDownloads } from './engine-downloads.ts';
import { problemOf } from './image-stream.ts';
import { hasImage } from './pull-image.ts';

export interface SubmissionImage {
  /** The project's folder. If it is untrusted, no running process may still be using it. */
  readonly directory: string;
  readonly dockerfile: string;
  readonly tag: string;
  /** Whether the tag is a digest of the folder, so that an existing image needs no build. */
  readonly isTagOfContent?: boolean;
  readonly limits: BuildLimits;
  /** By default only the package registries. */
  readonly reach?: BuildReach;
  /** Whether a file is no part of the build's context. Its path is relative to `directory`. */
  readonly isLeftOut?: (path: string) => boolean;
  readonly signal: AbortSignal;
}

/** Rejects with `LabError('engine')` if no container engine is available. */
export async function buildSubmissionImage(image: SubmissionImage): Promise<BuildEnd> {
  const { directory, dockerfile, tag, limits, reach = 'registries', isLeftOut = () => false, signal } = image;
  const engine = await engineFor(dockerfile);
  if (image.isTagOfContent === true && (await hasImage(engine, tag)))
    return { problem: undefined, output: '' };
  const name = normalize(dockerfile);
  const files = await contextFiles(directory, name, isLeftOut);
  if (!files.includes(name)) return { problem: `there is no file ${dockerfile} in the folder`, output: '' };
  const text = await readSmallFile(join(directory, name));
  if (text === undefined)
    return { problem: `${dockerfile} must be a file of at most 64 KiB, and no link`, output: '' };
  const refusal = reach === 'open' ? undefined : await whyRefused(engine, text);
  if (refusal !== undefined) return refused(refusal, '');

  await using network = await startBuildNetwork(engine, reach);
  const step = new BuildStep(engine, limits.processes);
  const trigger = new AbortController();
  using watch = new BuildWatch(limits, AbortSignal.any([signal, trigger.signal]), () => step.diskUse());
  const onEvent = (event: unknown): void => {
    const printed = textOf(event);
    step.read(printed);
    watch.write(withoutColours(printed));
    // The builder does not show the instructions that a base image has left for this build.
    if (reach !== 'open' && /^# Executing \d+ build trigger/.test(printed)) trigger.abort();
  };
  const building = buildImage(
    engine,
    { tag, context: directory, dockerfile: name, files: files.filter((file) => file !== name) },
    { networkMode: network.mode, memoryBytes: limits.memoryBytes, onEvent, signal: watch.over },
  ).then(
    () => undefined,
    (error: unknown) => messageOf(error instanceof LabError ? error.cause : error),
  );
  const end = { problem: await watch.until(building), output: watch.output };
  if (trigger.signal.aborted)
    return refused('ONBUILD could download from any host. Choose a base image without it', end.output);
  return signal.aborted ? end : await network.explain(end, watch.isTimedOut);
}

async function engineFor(dockerfile: string): Promise<Docker> {
  const reason = await whyNoEngine();
  if (reason === undefined) return requireEngine();
  throw new LabError(
    'engine',
    `The node is built from ${dockerfile}, which needs a container engine. ${reason} Install or start Docker, and repeat the command.`,
  );
}

/** Returns why the engine may not fetch what the Dockerfile names, and the fix. */
async function whyRefused(engine: Docker, dockerfile: string): Promise<string | undefined> {
  const { urls, images } = engineDownloads(dockerfile);
  if (urls[0] !== undefined)
    return `ADD ${urls[0]} could download from any host. Put the file into the folder, and use COPY`;
  for (const image of images)
    if (!(await hasImage(engine, image).catch(() => false)))
      return `the lab pulls images only from public registries, and this machine lacks ${image}. Name a public image in full, or pull this one first`;
  return undefined;
}

function refused(why: string, output: string): BuildEnd {
  return { problem: `${why} (${networkGuide})`, output, lackedNetwork: true };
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

import type Docker from 'dockerode';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { contextArchive } from './build-context.ts';
import { followImage } from './image-stream.ts';

export interface Build {
  readonly tag: string;
  /**
   * The directory that contains `dockerfile` and `files`. Only those files are sent to the container engine.
   */
  readonly context: string;
  readonly dockerfile: string;
  readonly files: readonly string[];
  readonly buildArguments?: Readonly<Record<string, string>>;
}

/** The network, limits and monitoring of a build. */
export interface Supervision {
  readonly networkMode: string;
  readonly memoryBytes?: number;
  readonly onEvent?: (event: unknown) => void;
  readonly signal: AbortSignal;
}

/**
 * Builds an image with Docker's classic builder, which every container engine has. The Dockerfile's commands
 * run without a network, unless `supervision` names one. Rejects with `LabError('image')`.
 */
export async function buildImage(engine: Docker, build: Build, supervision?: Supervision): Promise<void> {
  const memory = supervision?.memoryBytes;
  const context = contextArchive(build.context, [build.dockerfile, ...build.files]);
  // The engine would wait for the rest of an archive that has failed.
  const unreadable = new AbortController();
  context.once('error', (error) => unreadable.abort(error));
  const signal = AbortSignal.any([unreadable.signal, ...(supervision ? [supervision.signal] : [])]);
  try {
    const stream = await engine.buildImage(context, {
      t: build.tag,
      dockerfile: build.dockerfile,
      buildargs: { ...build.buildArguments },
      forcerm: true,
      networkmode: supervision?.networkMode ?? 'none',
      ...(memory !== undefined && { memory, memswap: memory }),
      abortSignal: signal,
    });
    await followImage(engine, stream, { ...supervision, signal });
  } catch (error) {
    const cause: unknown = unreadable.signal.reason ?? error;
    throw new LabError(
      'image',
      `The image ${build.tag} could not be built from ${build.dockerfile}: ${messageOf(cause)}`,
      { cause },
    );
  } finally {
    context.destroy();
  }
}

import type Docker from 'dockerode';
import { LabError, messageOf } from '../../../support/lab-error.ts';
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

/** Limits and monitoring for a Dockerfile that is not the lab's. */
export interface Supervision {
  /** Undefined for the user's own Dockerfile, which has no limit and may use the network. */
  readonly memoryBytes: number | undefined;
  readonly onEvent: (event: unknown) => void;
  readonly signal: AbortSignal;
}

/**
 * Builds an image with Docker's classic builder, which every container engine has. The Dockerfile's commands
 * run without a network, unless they are the user's own. Rejects with `LabError('image')`.
 */
export async function buildImage(engine: Docker, build: Build, supervision?: Supervision): Promise<void> {
  const memory = supervision?.memoryBytes;
  const isOwn = supervision !== undefined && memory === undefined;
  try {
    const stream = await engine.buildImage(
      { context: build.context, src: [build.dockerfile, ...build.files] },
      {
        t: build.tag,
        dockerfile: build.dockerfile,
        buildargs: { ...build.buildArguments },
        forcerm: true,
        ...(isOwn ? {} : { networkmode: 'none' }),
        ...(memory !== undefined && { memory, memswap: memory }),
        ...(supervision && { abortSignal: supervision.signal }),
      },
    );
    await followImage(engine, stream, supervision);
  } catch (error) {
    throw new LabError(
      'image',
      `The image ${build.tag} could not be built from ${build.dockerfile}: ${messageOf(error)}`,
      { cause: error },
    );
  }
}

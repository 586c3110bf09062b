/** Reads the progress events that the container engine streams while it pulls, builds or imports an image. */
import { addAbortSignal, Readable } from 'node:stream';
import type Docker from 'dockerode';

export interface Following {
  readonly onEvent?: (event: unknown) => void;
  /**
   * Aborts the stream, which makes the container engine cancel the operation. dockerode's `abortSignal`
   * option is not enough, because it has no effect once the response has started.
   */
  readonly signal?: AbortSignal;
}

/**
 * Resolves when the pull, build or import has finished. If it fails, rejects with the container engine's
 * message.
 */
export async function followImage(
  engine: Docker,
  stream: NodeJS.ReadableStream,
  { onEvent = () => undefined, signal }: Following = {},
): Promise<void> {
  if (signal !== undefined && stream instanceof Readable) addAbortSignal(signal, stream);
  await new Promise<void>((resolve, reject) => {
    engine.modem.followProgress(
      stream,
      (error, events: readonly unknown[]) => {
        const problem = error?.message ?? events.map(problemOf).find((text) => text !== undefined);
        if (problem === undefined) resolve();
        else reject(new Error(problem.trim()));
      },
      onEvent,
    );
  });
}

/**
 * Returns the error message of a progress event, if it has one. `errorDetail` is preferred, because `error`
 * may be missing or empty since API version 1.48 (api/docs/CHANGELOG.md of moby/moby).
 */
export function problemOf(event: unknown): string | undefined {
  if (typeof event !== 'object' || event === null) return undefined;
  const { error, errorDetail } = event as { error?: string; errorDetail?: { message?: string } | null };
  if (errorDetail == null && (error ?? '') === '') return undefined;
  return errorDetail?.message ?? error ?? 'the engine gave no reason';
}

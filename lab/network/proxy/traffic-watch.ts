import * as z from 'zod';
import { proxyStreamsSchema, type ProxyStream } from './toxic.ts';

export const trafficWatchSchema = z.object({
  streams: proxyStreamsSchema,
  bytes: z.int().min(0),
  chunks: z.int().min(1),
});

/** Takes the size of each chunk that a proxy reads, before a toxic delays or drops it. */
export type ChunkListener = (source: ProxyStream, bytes: number) => void;

/** Calls `onReached` once, when the streams together have carried both amounts, with the position of the last one. */
export function trafficWatch(
  { streams, ...left }: z.infer<typeof trafficWatchSchema>,
  onReached: (position: number) => void,
): ChunkListener {
  const isReached = (): boolean => left.bytes <= 0 && left.chunks <= 0;
  return (source, bytes) => {
    const position = streams.findIndex(
      ({ proxy, stream }) => proxy === source.proxy && stream === source.stream,
    );
    if (position < 0 || isReached()) return;
    left.bytes -= bytes;
    left.chunks -= 1;
    if (isReached()) onReached(position);
  };
}

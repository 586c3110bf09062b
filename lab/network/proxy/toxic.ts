/**
 * The toxics (network faults) that the built-in proxy supports, in Toxiproxy's format. It rejects all other
 * types.
 */
import * as z from 'zod';

const stream = z.enum(['upstream', 'downstream']);
export type Stream = z.infer<typeof stream>;
/** The number of bytes that a proxy has received in each direction, summed over all its connections. */
export type Traffic = Record<Stream, number>;

/** Directions of proxies. Two nodes have a proxy for each port and for each side that may dial. */
export const proxyStreamsSchema = z.array(z.object({ proxy: z.string(), stream }));
export type ProxyStream = z.infer<typeof proxyStreamsSchema>[number];

const whole = z.int().min(0);
const about = { name: z.string().min(1), stream };

export const toxicSchema = z.discriminatedUnion('type', [
  /** Each chunk is forwarded `latency ± jitter` milliseconds after it arrived. */
  z.object({
    ...about,
    type: z.literal('latency'),
    attributes: z.object({ latency: whole, jitter: whole.default(0) }),
  }),
  /** At most `rate` kilobytes (of 1,000 bytes) pass in a second. */
  z.object({ ...about, type: z.literal('bandwidth'), attributes: z.object({ rate: whole.min(1) }) }),
  /** Bytes pass in chunks of about `average_size`, with `delay` microseconds between them. */
  z.object({
    ...about,
    type: z.literal('slicer'),
    attributes: z.object({ average_size: whole.min(1), size_variation: whole, delay: whole }),
  }),
  /** Every byte is lost, and the connection is closed when the toxic is removed. */
  z.object({ ...about, type: z.literal('timeout'), attributes: z.object({ timeout: z.literal(0) }) }),
  /** The connection is reset at the next byte. An idle connection stays open. */
  z.object({ ...about, type: z.literal('reset_peer'), attributes: z.object({ timeout: z.literal(0) }) }),
]);

/**
 * A toxic's settings. The proxy rereads `attributes` for every chunk, so an update also affects open
 * connections.
 */
export type Toxic = z.infer<typeof toxicSchema>;
export type DelayingToxic = Extract<Toxic, { type: 'latency' | 'bandwidth' | 'slicer' }>;

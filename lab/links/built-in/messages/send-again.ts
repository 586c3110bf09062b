import { connect } from 'node:net';
import { parseAddress } from '../address.ts';
import type { HeardConnection } from './wiretap.ts';

/** A node that has not answered by then will not. */
const answerWithinMs = 5_000;

/**
 * Sends a request once more, on a connection of its own, as one arrives that was on its way for long. The answer reaches no
 * node, and is heard all the same.
 */
export function sendAgain(connection: HeardConnection, request: Buffer, address = connection.upstream): void {
  const socket = connect({ ...parseAddress(address), noDelay: true });
  const limit = setTimeout(() => socket.destroy(), answerWithinMs);
  // The node may be down by now.
  socket.on('error', () => undefined).once('close', () => clearTimeout(limit));
  socket.on('data', (bytes) => connection.hear('answer again', bytes, true));
  socket.write(request);
}

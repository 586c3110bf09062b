import { connect } from 'node:net';
import { setImmediate } from 'node:timers';
import { EndpointError } from './endpoint.ts';

/** A proxy may accept a connection before it finds that the node does not listen, and closes it then. */
const staysOpenMs = 150;
/** Only ends a hang. It must exceed a local connection's handshake on a busy machine. */
const connectWithinMs = 5_000;

/** Rejects with an `EndpointError` unless a server accepts connections. Sends nothing, so any protocol will do. */
export function requireListener(origin: string): Promise<void> {
  const { hostname, port } = new URL(origin);
  return new Promise((resolve, reject) => {
    const socket = connect({ host: hostname, port: Number(port), timeout: connectWithinMs });
    const conclude = (): void => {
      if (socket.readyState === 'open') resolve();
      socket.destroy();
    };
    socket.on('connect', () => socket.setTimeout(staysOpenMs));
    // After a stall of the lab, timers run before the close is noticed.
    socket.on('timeout', () => setImmediate(conclude)).on('data', conclude);
    socket.on('error', () => undefined);
    socket.on('close', () => reject(new EndpointError('not-sent', 'nothing listens on the client port')));
  });
}

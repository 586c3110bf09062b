/** The other end of `dialler.ts`. It exits when the lab is gone. */
import { serveSockets } from '../../../../network/proxy/sockets.ts';

serveSockets(process);

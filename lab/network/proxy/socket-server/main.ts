/**
 * Runs the proxy's command, given as the arguments, and creates its loopback sockets in place of the lab
 * (`sockets.ts`). Node.js passes one socket in each turn of the event loop, which a busy lab would make a bottleneck.
 */
import { spawn } from 'node:child_process';
import { serveSockets } from '../sockets.ts';

const [program = '', ...args] = process.argv.slice(2);
const proxy = spawn(program, args, { stdio: ['inherit', 'inherit', 'inherit', 'ipc'] });
serveSockets(proxy);
proxy.on('exit', (code, signal) =>
  signal === null ? process.exit(code) : process.kill(process.pid, signal),
);

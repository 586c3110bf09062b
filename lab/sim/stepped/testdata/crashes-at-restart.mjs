// Preloaded into the reference node. It ends a restart: always, or with CRASH=stepped only if the clock stands still.
import { readdirSync, readFileSync } from 'node:fs';

const uptime = () => Number.parseFloat(readFileSync('/proc/uptime', 'utf8'));

function isClockStopped() {
  const [began, beganMs] = [uptime(), performance.now()];
  while (uptime() < began + 0.1);
  return performance.now() - beganMs < 50;
}

if (readdirSync(process.env.RAFT_DATA).length > 0 && (process.env.CRASH !== 'stepped' || isClockStopped()))
  throw new Error('this node cannot restart');

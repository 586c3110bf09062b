// A node that leaves behind what a crash must clean up: a detached child process and a lock file in /tmp. With
// NEEDS_PID_1 it refuses to run under an init, as s6-overlay does.
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

if (process.env.NEEDS_PID_1 && process.pid !== 1) process.exit(100);
const processes = readdirSync('/proc').filter((name) => /^\d+$/.test(name)).length;
writeFileSync('/tmp/lock', '', { flag: 'wx' });
spawn(process.execPath, ['-e', 'setInterval(() => 0, 1000)'], { detached: true, stdio: 'inherit' });

function attempt(action) {
  try {
    return action() ?? 'done';
  } catch (error) {
    return error.code;
  }
}

const status = {
  pid: process.pid,
  processes,
  data: readdirSync(process.env.RAFT_DATA),
  commands: attempt(() => process.pid === 1 || void readFileSync('/proc/1/environ')),
  timeWait: readFileSync('/proc/sys/net/ipv4/tcp_max_tw_buckets', 'utf8').trim(),
};
attempt(() => process.pid === 1 || process.kill(1, 'SIGKILL'));
writeFileSync(`${process.env.RAFT_DATA}/unflushed`, 'x');
createServer((_, response) => response.end(JSON.stringify(status))).listen(8080);

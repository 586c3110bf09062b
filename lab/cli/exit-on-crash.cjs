/**
 * Node exits with code 1 after an uncaught exception or an unhandled rejection, and that code means a safety
 * violation here. Each entry point loads this file before anything that can fail. The watchdog removes the cluster.
 */
'use strict';
const { writeSync } = require('node:fs');

const labExitCode = 4;

/** The errors with which the kernel refuses the lab a resource. They are no bugs of the lab. */
const shortages = {
  EMFILE: 'open files. Raise the hard limit on open files (ulimit -Hn)',
  ENFILE: "open files. Raise the system's limit on open files (fs.file-max)",
  ENOSPC: 'disk space. Free some space, or choose another TMPDIR or --out',
  EDQUOT: 'disk quota. Free some space, or choose another TMPDIR or --out',
  ENOMEM: 'memory. Provide more memory',
  EAGAIN: 'threads. Raise the limit on processes and threads (ulimit -u, pids.max)',
};

function describe(error) {
  const code = error?.code === 'ERR_WORKER_INIT_FAILED' ? error.message.split(' ').at(-1) : error?.code;
  // EAGAIN from a read or a write only means that the call would block.
  const wouldBlock = error?.code === 'EAGAIN' && !error.syscall?.startsWith('spawn');
  return Object.hasOwn(shortages, code) && !wouldBlock
    ? `The machine ran out of ${shortages[code]}. What failed: ${error.message}`
    : `internal error; please report this.\n${error?.stack ?? error}`;
}

process.on('uncaughtException', (error) => {
  try {
    writeSync(process.stderr.fd, `raft-lab: ${describe(error)}\n`);
  } finally {
    process.exit(labExitCode);
  }
});

/** Runs a command so that it survives a logout. `./raft-lab` and the Makefile do this if they run under nohup. */
'use strict';
require('../lab/cli/exit-on-crash.cjs');
const { relay } = require('../lab/cli/relay.cjs');

const [command, ...args] = process.argv.slice(2);
relay(command, args, { env: { RAFT_LAB_STOP_WITH_PARENT: '1' }, survivesLogout: true });

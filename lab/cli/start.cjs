#!/usr/bin/env node
/** The command `raft-lab` of the installed package. It also works if the system's Node.js is too old. */
'use strict';
require('./exit-on-crash.cjs');
const { enableCompileCache } = require('node:module');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { isNodeSupported } = require('./pinned-node.cjs');
const { hasStreamsOfNohup, runWithSupportedNode } = require('./start-node.cjs');

const main = join(__dirname, 'main.js');
const args = process.argv.slice(2);
const env = { RAFT_LAB_STOP_WITH_PARENT: '1' };

if (!isNodeSupported) runWithSupportedNode('node', [__filename, ...args], env);
else if (hasStreamsOfNohup())
  runWithSupportedNode(process.execPath, [...process.execArgv, main, ...args], env);
else {
  enableCompileCache();
  void import(pathToFileURL(main).href);
}

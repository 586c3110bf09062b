#!/usr/bin/env node
/** The command `raft-lab` of the installed package. It also works if the system's Node.js is too old. */
'use strict';
require('./exit-on-crash.cjs');
const { enableCompileCache } = require('node:module');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { isNodeSupported } = require('./pinned-node.cjs');
const { runWithSupportedNode } = require('./start-node.cjs');

if (isNodeSupported) {
  enableCompileCache();
  void import(pathToFileURL(join(__dirname, 'main.js')).href);
} else
  runWithSupportedNode('node', [__filename, ...process.argv.slice(2)], { RAFT_LAB_STOP_WITH_PARENT: '1' });

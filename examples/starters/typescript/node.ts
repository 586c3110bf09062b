/** Connects your Raft (raft.ts) to the network and the clock. You need not change this file. */
import { serveClients } from './plumbing/http-api.ts';
import { servePeers } from './plumbing/rpc.ts';
import { Raft } from './raft.ts';

const TICK_MS = 10;

process.on('SIGTERM', () => process.exit(0));

const raft = new Raft();
servePeers(raft);
serveClients(raft);
setInterval(() => raft.tick(), TICK_MS);

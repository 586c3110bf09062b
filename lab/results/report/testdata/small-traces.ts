import { readTrace, type Traces } from '../../../formats/history/trace.ts';

/**
 * Node traces that match `smallRun`. n1 leads term 1 until it is isolated with an unreplicated entry. n2 then
 * leads term 2, and n1 replaces that entry when it reconnects.
 */
export const smallTraces: Traces = new Map(
  Object.entries({
    n1: `
    0.040 s  {"raft":"start","term":0,"vote":null,"last":0,"snapshot":0,"snapshotTerm":0}
    0.100 s  {"raft":"vote","term":1,"vote":"n1"}
    0.112 s  {"raft":"leader","term":1}
    0.113 s  {"raft":"append","index":1,"term":1,"command":"no-op"}
    0.121 s  {"raft":"commit","term":1,"index":1,"entryTerm":1}
    0.200 s  {"raft":"append","index":2,"term":1,"command":"put x v200"}
    0.201 s  {"raft":"append","index":3,"term":1,"command":"put x v220"}
    0.210 s  {"raft":"commit","term":1,"index":3,"entryTerm":1}
    0.320 s  {"raft":"append","index":4,"term":1,"command":"put y lost"}
    0.720 s  {"raft":"vote","term":2,"vote":null}
    0.721 s  {"raft":"truncate","index":4}
    0.721 s  {"raft":"append","index":4,"term":2,"command":"no-op"}
    0.721 s  {"raft":"ack","term":2,"index":4}
    0.740 s  {"raft":"commit","term":2,"index":4,"entryTerm":2}`,
    n2: `
    0.040 s  {"raft":"start","term":0,"vote":null,"last":0,"snapshot":0,"snapshotTerm":0}
    0.105 s  {"raft":"vote","term":1,"vote":"n1"}
    0.117 s  {"raft":"append","index":1,"term":1,"command":"no-op"}
    0.117 s  {"raft":"ack","term":1,"index":1}
    0.205 s  {"raft":"append","index":2,"term":1,"command":"put x v200"}
    0.205 s  {"raft":"append","index":3,"term":1,"command":"put x v220"}
    0.205 s  {"raft":"ack","term":1,"index":3}
    0.230 s  {"raft":"commit","term":1,"index":3,"entryTerm":1}
    0.410 s  {"raft":"vote","term":2,"vote":"n2"}
    0.420 s  {"raft":"leader","term":2}
    0.421 s  {"raft":"append","index":4,"term":2,"command":"no-op"}
    0.430 s  {"raft":"commit","term":2,"index":4,"entryTerm":2}
    1.210 s  {"raft":"start","term":2,"vote":"n2","last":4,"snapshot":2,"snapshotTerm":1}
    1.210 s  {"raft":"append","index":3,"term":1,"command":"put x v220"}
    1.210 s  {"raft":"append","index":4,"term":2,"command":"no-op"}`,
    n3: `
    0.040 s  {"raft":"start","term":0,"vote":null,"last":0,"snapshot":0,"snapshotTerm":0}
    0.114 s  {"raft":"vote","term":1,"vote":"n1"}
    0.118 s  {"raft":"install","index":3,"term":1,"last":3}
    0.415 s  {"raft":"vote","term":2,"vote":"n2"}
    0.418 s  {"raft":"append","index":4,"term":2,"command":"no-op"}
    0.419 s  {"raft":"ack","term":2,"index":4}`,
  }).map(([node, log]) => [node, readTrace(log)]),
);

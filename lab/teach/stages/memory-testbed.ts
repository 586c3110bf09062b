/** A testbed that needs no files, threads or real node, and so also works in a browser. */
import type { Language } from '../../explain/story/text.ts';
import type { Simulator } from '../../sim/simulator/simulator.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { runResult } from '../../stages/run-result.ts';
import type { EvidenceSink } from '../../sim/stages/store.ts';
import type { SimTestbed } from '../../sim/stages/sim-testbed.ts';
import { virtualHost } from '../../sim/stages/virtual-host.ts';

const noRealHost: Skip = {
  reason: 'it needs real sockets and disks',
  remedy: 'Run raft-lab verify on the command line.',
};

/** @param simulator that of a starter */
export function memoryTestbed(simulator: Simulator, language: Language): SimTestbed {
  const program = { kind: 'command', argv: ['node'], directory: '' } as const;
  return {
    node: { spec: { program, cluster: 'auto', env: {} }, program, kind: 'process' },
    real: noRealHost,
    virtual: virtualHost({ simulator, store: memoryStore(language) }),
    isInMemory: true,
    canSkipProbe: true,
  };
}

function memoryStore(language: Language): EvidenceSink {
  return {
    verifyCommand: () => '',
    saveRun(_, { judgement, logs, digest }, { details }) {
      const about = { runId: '', node: '', directory: '', command: '', cluster: 'sim' } as const;
      const result = runResult(
        judgement,
        { ...about, ...details, durationsMs: { start: 0, run: 0, check: 0 } },
        language,
      );
      return Promise.resolve({ ...result, evidence: { ...result.evidence, inMemory: { logs, digest } } });
    },
  };
}

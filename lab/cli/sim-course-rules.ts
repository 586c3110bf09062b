/** The alias `sim --rules` on a raft.go: runs conformance test cases in virtual time, exactly as grading does. */
import { join } from 'node:path';
import { nodeSpec } from '../cluster/node-spec.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { buildNode } from '../prepare/build-node.ts';
import { openStore } from '../prepare/own-folders.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { showCases } from './show-cases.ts';
import { buildForSim } from './sim-search-run.ts';
import type { SimCommandOptions } from './sim-options.ts';

export async function simCourseRules(
  options: SimCommandOptions & { readonly course: string },
): Promise<number> {
  const { course, hint, env, json, verbose } = options;
  const cases = selectCases(options.only);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const { program: virtual } = await buildForSim(options, signal);
  const node = await buildNode(nodeSpec({ course, hint, env }), { signal });
  const out = await openStore(undefined);
  return await showCases(
    node,
    { out, signal, virtual, logLine },
    { cases, folder: join(out, 'rules'), json, verbose },
  );
}

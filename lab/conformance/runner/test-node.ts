/** Asks a node that runs for real: as a process, or in a container. */
import { availableParallelism } from 'node:os';
import type { CaseReport } from './run-case.ts';
import { ask } from './run-suite.ts';
import { LoneNodes, type LoneNode } from './lone-nodes.ts';
import type { TestCase } from '../harness/test-case.ts';

export interface AskNodeOptions {
  /** All of them by default. */
  readonly questions?: readonly TestCase[];
  readonly signal?: AbortSignal;
  readonly readyTimeoutMs?: number;
}

/** Most of a question is waiting. A container takes more of the machine than a process. */
const nodesPerCore = { process: 5, docker: 2 };

/** The number of nodes that can be asked side by side on this machine. */
export function nodesAtATime({ kind }: Pick<LoneNode, 'kind'>): number {
  return nodesPerCore[kind] * availableParallelism();
}

/** The kind of cluster. By default processes, which start sooner; only Linux has them. */
export function clusterKindForSuite(
  image: string | undefined,
  wanted: 'auto' | 'process' | 'docker' = 'auto',
): 'process' | 'docker' {
  if (wanted !== 'auto') return wanted;
  return image === undefined && process.platform === 'linux' ? 'process' : 'docker';
}

/** Yields the answer to each question as it comes. Throws the errors of `ask`. */
export async function* testNode(
  node: LoneNode,
  { readyTimeoutMs, ...options }: AskNodeOptions = {},
): AsyncGenerator<CaseReport> {
  await using nodes = await LoneNodes.prepare(node, readyTimeoutMs);
  yield* ask({
    ...options,
    standstills: () => nodes.standstills,
    atATime: nodesAtATime(node),
    labSyncsWrites: node.labSyncsWrites,
    open: (settings) => nodes.open(settings),
  });
}

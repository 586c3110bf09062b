/** Writes the reproducers and the node's output for a run of test cases. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { clusterFlag } from '../../cluster/node-spec.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { signedRecord } from '../../results/run-store/signed-record.ts';
import { replayOfFile, saveTests } from '../../stages/save-reproducer.ts';
import type { StageContext } from '../../stages/stage.ts';
import type { TestedNode } from '../../stages/testbed/testbed.ts';
import { outputFile, saveOutput } from '../report/case-output.ts';
import type { CaseLinks } from '../report/case-screen.ts';
import type { LessonOf } from '../report/report-cases.ts';
import { writeReproducer } from '../reproducer/reproducer.ts';
import { NodeNotTestable } from '../fixture/node-not-testable.ts';
import type { CaseResult } from '../fixture/case-result.ts';
import { reproducerOfCase } from '../shrink/shrink-run.ts';
import type { ConformanceEvidence } from './evidence.ts';
import { startOutput } from './not-testable.ts';

export interface CaseFiles {
  /** The folder for the reports, such as `rules.html`. */
  readonly folder: string;
  /** Where the next call looks for the worst failure. The reproducer of every failure is next to the reports. */
  readonly reproducerFile?: string | undefined;
  /** Saves further pages into the folder, and returns the links from the test cases to them. */
  readonly saveLinked?: ((folder: string, results: readonly CaseResult[]) => Promise<LessonOf>) | undefined;
}

/** Resolves with what the screens refer to, by test case. Those of a node that cannot be tested are under `startOutput`. */
export async function saveCases(
  node: TestedNode,
  context: StageContext,
  { folder, reproducerFile }: CaseFiles,
  { run, results }: ConformanceEvidence,
  worst: CaseResult | undefined,
): Promise<Map<string, CaseLinks>> {
  const links = new Map<string, CaseLinks>();
  if (run.obstacle instanceof NodeNotTestable)
    links.set(startOutput, { outputPath: await saveOutput(folder, startOutput, run.obstacle) });
  for (const result of results) {
    const { name } = result;
    const outputPath = await saveOutput(folder, name, result);
    // The output of an earlier failure must not be taken for this run's.
    if (outputPath === undefined) await rm(outputFile(folder, name), { force: true });
    links.set(name, { outputPath });
    if (result.outcome !== 'failed') continue;
    const file = join(folder, `${name}.json`);
    // A failure that the run does not have is that of a node which did not start.
    if (!run.results.includes(result)) {
      const replay = await saveTests(file, `--only ${name}`, node, context);
      links.set(startOutput, { ...links.get(startOutput), replay });
      continue;
    }
    const record = signedRecord(nodeRecord(node), context.out);
    const reproducer = reproducerOfCase(name, result.seen, record, result.crash?.point);
    await writeReproducer(file, reproducer);
    if (result === worst && reproducerFile !== undefined) await writeReproducer(reproducerFile, reproducer);
    links.set(name, {
      outputPath,
      replay: replayOfFile(file, node.spec, context, ...clusterFlag(node.spec)),
    });
  }
  return links;
}

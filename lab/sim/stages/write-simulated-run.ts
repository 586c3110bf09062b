import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messagesFile } from '../../formats/history/messages.ts';
import type { SimulatedRun } from '../simulator/simulator.ts';
import { makeFolder } from '../../support/make-folder.ts';
import { redactDocument } from '../../support/secrets.ts';

const jsonLines = (items: readonly object[]): string =>
  redactDocument(items.map((item) => `${JSON.stringify(item)}\n`).join(''));

/** Writes the history, the nodes' logs and the captured messages, as a run on a real cluster does. */
export async function writeSimulatedRun(
  directory: string,
  { history, logs, messages }: Pick<SimulatedRun, 'history' | 'logs' | 'messages'>,
): Promise<void> {
  const nodes = join(directory, 'nodes');
  await makeFolder(nodes);
  await writeFile(join(directory, 'history.jsonl'), jsonLines(history));
  await writeFile(join(nodes, messagesFile), jsonLines(messages));
  for (const [node, log] of logs) await writeFile(join(nodes, `${node}.log`), log);
}

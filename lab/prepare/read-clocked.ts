import { isScenarioFile } from '../formats/plan/scenario/scenario-file.ts';
import { parseScenario } from '../scenario/parse-scenario.ts';
import { hasSeparateClocks } from '../scenario/read-lines.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { readText } from '../support/read-text.ts';

/** Returns undefined unless the file is a scenario with separate clocks. */
export async function readClocked(file: string): Promise<Scenario | undefined> {
  const text = isScenarioFile(file) ? await readText(file, 'the scenario', 1) : '';
  return hasSeparateClocks(text) ? parseScenario(text, { file }) : undefined;
}

/** Prints the `Explanation` of the reference node's first failure, or null. The parent process mutates the core. */
import { casesWithoutCrashPoints } from '../../lab/conformance/cases/all-cases.ts';
import { referenceSimulator } from '../../lab/sim/simulator/reference-simulator.ts';
import { conformanceStage } from '../../lab/conformance/stages/conformance-stage.ts';
import { failedName, screenOf } from '../../lab/stages/findings.ts';
import { memoryTestbed } from '../../lab/teach/stages/memory-testbed.ts';
import { cpuSeconds } from '../support/cpu-search.ts';
import { readScreen, type Explanation } from './explanation.ts';

const stage = await conformanceStage(
  { ...memoryTestbed(referenceSimulator({ kind: 'reference' }), 'en'), canSkipProbe: false },
  { out: '', signal: new AbortController().signal },
  { folder: '', cases: casesWithoutCrashPoints },
);
const screen = screenOf(stage);
const explanation: Explanation | null =
  screen === undefined ? null : { check: failedName(stage), ...readScreen(screen), seconds: cpuSeconds() };
process.stdout.write(JSON.stringify(explanation), () => process.exit());

/** Renders playground scenarios as space-time diagrams for the documentation. */
import { standalone } from '../../results/diagram/colours.ts';
import { renderSpaceTime } from '../../results/diagram/space-time.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { openScenario } from './open-scenario.ts';
import { scenarios } from './scenarios/scenarios.ts';

/**
 * The scenarios to render. Each picture shows `lastMs` milliseconds of virtual time, and ends `omittedMs`
 * milliseconds before the scenario does. The cluster is idle in the omitted time.
 */
const pictures = {
  'first-election': { lastMs: 320, omittedMs: 110 },
  'a-write': { lastMs: 75, omittedMs: 0 },
  'stale-read': { lastMs: 380, omittedMs: 80 },
} as const;

/** Returns the SVG of each picture by file name. */
export async function renderPictures(): Promise<ReadonlyMap<string, string>> {
  const rendered = new Map<string, string>();
  for (const [name, { lastMs, omittedMs }] of Object.entries(pictures)) {
    const scenario = scenarios.find((other) => other.name === name);
    if (scenario === undefined) throw new RangeError(`there is no scenario ${name}`);
    const { moments, nowNs } = (await openScenario(scenario)).experiment;
    const toNs = nowNs - omittedMs * nsPerMs;
    rendered.set(`${name}.svg`, standalone(renderSpaceTime(moments.between(toNs - lastMs * nsPerMs, toNs))));
  }
  return rendered;
}

/** Pictures for the documentation: scenes of the playground, drawn. */
import { standalone } from '../../results/diagram/colours.ts';
import { renderSpaceTime } from '../../results/diagram/space-time.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { openScene } from './open-scenario.ts';
import { scenes } from './scenarios/scenarios.ts';

/** The length of each picture, and of the quiet end of the scene that it leaves out. */
const pictures = {
  'first-election': { lastMs: 320, without: 110 },
  'a-write': { lastMs: 75, without: 0 },
  'stale-read': { lastMs: 380, without: 80 },
} as const;

/** By the name of the file, the drawing. */
export async function drawPictures(): Promise<ReadonlyMap<string, string>> {
  const drawn = new Map<string, string>();
  for (const [name, { lastMs, without }] of Object.entries(pictures)) {
    const scene = scenes.find((one) => one.name === name);
    if (scene === undefined) throw new RangeError(`there is no scene ${name}`);
    const { moments, nowNs } = (await openScene(scene)).experiment;
    const toNs = nowNs - without * nsPerMs;
    drawn.set(`${name}.svg`, standalone(renderSpaceTime(moments.between(toNs - lastMs * nsPerMs, toNs))));
  }
  return drawn;
}

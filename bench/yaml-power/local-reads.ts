/**
 * Shows what a declaration of local reads costs. Each mutant runs as a store in virtual time, on the same episodes with
 * and without the declaration. The table has the first episode that fails, and the harm or the property.
 *
 *     node --conditions=raft-lab:source bench/yaml-power/local-reads.ts [FIRST_SEED] [EPISODES] [MUTANT,…]
 */
import { isFailure } from '../../lab/check/check-result.ts';
import type { LocalReads } from '../../lab/formats/history/history.ts';
import { simulateStore, storeEpisode } from '../../lab/sim/testdata/local-reads.ts';
import { mutantNamed } from '../../lab/support/mutants.ts';
import mutants from '../../lab/support/mutants.json' with { type: 'json' };

const [firstSeed = 1, episodes = 60] = process.argv.slice(2, 4).map(Number);
const names = process.argv[4]?.split(',') ?? Object.values(mutants).flatMap((topic) => Object.keys(topic));
/** A rare bug may show in other episodes under the declaration, so that side gets more of them. */
const furtherEpisodes = 5;

async function firstFailure(
  name: string,
  count: number,
  localReads?: LocalReads,
): Promise<string | undefined> {
  for (let at = 0; at < count; at += 1) {
    const { judgement } = await simulateStore(mutantNamed(name), storeEpisode(firstSeed + at), localReads);
    const failed = judgement.properties.find(isFailure);
    if (failed !== undefined) return `${failed.evidence[0]?.harm ?? failed.name} in ${at + 1}`;
  }
  return undefined;
}

for (const name of names) {
  const without = await firstFailure(name, episodes);
  if (without === undefined) continue;
  const declared = await firstFailure(name, furtherEpisodes * episodes, 'all');
  console.log(`${name.padEnd(36)}${without.padEnd(28)}${declared ?? 'MISSED'}`);
}

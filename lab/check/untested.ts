/** Names what a run did not test, for the headline of a pass. */
import type { LocalReads } from '../formats/history/history.ts';
import type { Facts } from './facts/facts.ts';
import type { Survived } from './survived.ts';

type Bilingual = Readonly<Record<'en' | 'zh', string>>;

const freshReads: Readonly<Record<LocalReads, Bilingual>> = {
  all: { en: 'whether reads are up to date', zh: '读取是否最新' },
  followers: { en: 'whether reads at followers are up to date', zh: '跟随者上的读取是否最新' },
};

export function untestedIn({ operations, localReads }: Facts, survived: Survived): Bilingual[] {
  const installs =
    survived.installsUnseen === true
      ? { en: 'snapshot installs (not observed)', zh: '快照安装（无法观测）' }
      : { en: 'snapshot installs', zh: '快照安装' };
  const swaps = operations.filter(({ f, outcome }) => f === 'cas' && outcome === 'ok');
  const counts = [
    [survived.partitions, { en: 'partitions', zh: '网络分区' }],
    [survived.crashes + survived.powerCuts, { en: 'crashes', zh: '崩溃' }],
    [survived.powerCuts, { en: 'power cuts', zh: '断电' }],
    [survived.membershipChanges, { en: 'membership changes', zh: '成员变更' }],
    [survived.snapshotInstalls, installs],
    [swaps.length, { en: 'compare-and-set', zh: '比较并交换' }],
  ] as const;
  return [
    ...(localReads === undefined ? [] : [freshReads[localReads]]),
    ...counts.flatMap(([count, name]) => (count === 0 ? name : [])),
  ];
}

/** Returns the sentence that follows the headline, or undefined if the run tested everything. */
export function untestedNote(facts: Facts, survived: Survived): Bilingual | undefined {
  const topics = untestedIn(facts, survived);
  if (topics.length === 0) return undefined;
  return {
    en: `Not tested: ${topics.map(({ en }) => en).join(', ')}.`,
    zh: `未测试：${topics.map(({ zh }) => zh).join('、')}。`,
  };
}

/** Names what a pass does not cover: the gaps of its runs, and the limits of the lab. */
import type { LocalReads } from '../formats/history/history.ts';
import { injectedSteps } from './facts/steps.ts';
import { hasLeaderReads } from './harms/read-bounds.ts';
import { survivedIn } from './survived.ts';
import type { Judgement } from './verdict.ts';

type Bilingual = Readonly<Record<'en' | 'zh', string>>;

const freshReads: Readonly<Record<LocalReads, Bilingual>> = {
  all: { en: 'whether reads are up to date', zh: '读取是否最新' },
  followers: { en: 'whether reads at followers are up to date', zh: '跟随者上的读取是否最新' },
};

const freshAtLeader: Bilingual = {
  en: 'whether reads at the leader are up to date',
  zh: '领导者上的读取是否最新',
};

/** What no option adds to a test of real nodes. */
const standingLimits: Bilingual = {
  en: 'clock skew, transactions, range queries',
  zh: '时钟偏差、事务、范围查询',
};

/** Returns what another run could test, and this one did not. */
export function untestedIn({ facts, skipped }: Pick<Judgement, 'facts' | 'skipped'>): Bilingual[] {
  const { operations, localReads, steps } = facts;
  const survived = survivedIn(facts);
  const installs =
    survived.installsUnseen === true
      ? { en: 'snapshot installs (not observed)', zh: '快照安装（无法观测）' }
      : { en: 'snapshot installs', zh: '快照安装' };
  const swaps = operations.filter(({ f, outcome }) => f === 'cas' && outcome === 'ok');
  const damages = injectedSteps(steps).filter(({ fault }) => fault.kind === 'corrupt');
  const counts = [
    [survived.partitions, { en: 'partitions', zh: '网络分区' }],
    [survived.crashes + survived.powerCuts, { en: 'crashes', zh: '崩溃' }],
    [survived.powerCuts, { en: 'power cuts', zh: '断电' }],
    [survived.membershipChanges, { en: 'membership changes', zh: '成员变更' }],
    [survived.snapshotInstalls, installs],
    [swaps.length, { en: 'compare-and-set', zh: '比较并交换' }],
    [damages.length, { en: 'damaged files', zh: '文件损坏' }],
  ] as const;
  // Only a store can have appends.
  const lacksAppends =
    !facts.guarantees.usesLabProtocols &&
    !operations.some(({ f, outcome }) => f === 'append' && outcome === 'ok');
  const lacksMessages = skipped.some(({ name }) => name === 'messages');
  return [
    ...(localReads === undefined ? [] : [freshReads[localReads]]),
    ...(localReads === 'followers' && !hasLeaderReads(facts) ? [freshAtLeader] : []),
    ...(lacksMessages ? [{ en: 'messages between nodes', zh: '节点间的消息' }] : []),
    ...counts.flatMap(([count, name]) => (count === 0 ? name : [])),
    ...(lacksAppends ? [{ en: 'appends', zh: '追加' }] : []),
  ];
}

/** Returns the topics that both of two tests have left out. A remark in parentheses is not part of a topic. */
export function commonTopics(some: readonly string[], others: readonly string[]): string[] {
  const subjects = new Set(others.map(subjectOf));
  return some.filter((topic) => subjects.has(subjectOf(topic)));
}

function subjectOf(topic: string): string {
  return topic.replace(/ \(.*\)$/, '');
}

/** Returns the text of the line "not tested", which always ends with the limits of the lab. */
export function withStandingLimits(gaps: readonly string[], language: 'en' | 'zh' = 'en'): string {
  return [...gaps.filter((gap) => gap !== ''), standingLimits[language]].join(
    language === 'en' ? '; ' : '；',
  );
}

/** Returns that text for a single run. */
export function describeUntested(judgement: Judgement): Bilingual {
  const topics = untestedIn(judgement);
  return {
    en: withStandingLimits([topics.map(({ en }) => en).join(', ')]),
    zh: withStandingLimits([topics.map(({ zh }) => zh).join('、')], 'zh'),
  };
}

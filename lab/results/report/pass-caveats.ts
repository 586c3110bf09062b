/** The sentences that limit the headline of a pass. */
import type { ObservedFailure } from '../../check/expected/expected-failures.ts';
import type { Text } from '../../explain/story/text.ts';
import type { LocalReads } from '../../formats/history/history.ts';

const staleReads: Readonly<Record<LocalReads, Text>> = {
  all: {
    en: 'Reads at any node may be stale, as the adapter declares.',
    zh: '按照适配器的声明，任何节点上的读取都可能过期。',
  },
  followers: {
    en: 'Reads at followers may be stale, as the adapter declares.',
    zh: '按照适配器的声明，跟随者上的读取可能过期。',
  },
};

const hiddenLoss: Text = {
  en: 'DATA WAS LOST, but an expected failure without a harm accepts that.',
  zh: '数据已丢失，但一条没有 harm 字段的预期失败接受了它。',
};

export function passCaveats(
  localReads: LocalReads | undefined,
  expected: readonly ObservedFailure[],
): Text[] {
  return [
    ...(expected.some(({ isHidden }) => isHidden) ? [hiddenLoss] : []),
    ...(localReads === undefined ? [] : [staleReads[localReads]]),
  ];
}

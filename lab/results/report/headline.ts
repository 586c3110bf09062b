/** The verdict in words, for runs without a story. */
import { didWrong } from '../story/deeds/deeds.ts';
import type { Text } from '../story/text.ts';
import type { Judgement } from '../../check/verdict.ts';

export function headline({ verdict, exitCode }: Pick<Judgement, 'verdict' | 'exitCode'>): Text {
  switch (verdict) {
    case 'pass':
      return { en: 'Every promise that was put to the test held.', zh: '受检验的每一项承诺都得到了遵守。' };
    case 'fail':
      return exitCode === 2
        ? { en: 'The cluster did not serve although it had to.', zh: '集群本应提供服务，却没有做到。' }
        : { en: 'A promise was broken.', zh: '有一项承诺被违反。' };
    case 'undecided':
      return {
        en: 'Nothing was broken, but not everything could be decided.',
        zh: '没有发现违反，但并非每一项都能判定。',
      };
    case 'error':
      return {
        en: 'The lab or its environment failed; no node is to blame.',
        zh: '实验室或其运行环境出了故障，与被测节点无关。',
      };
  }
}

/** The note about a broken rule in a run that did not fail. */
export function harmless({ verdict, cause }: Pick<Judgement, 'verdict' | 'cause'>): Text | undefined {
  if (verdict === 'fail' || cause === undefined) return undefined;
  return {
    en: `A rule was broken, and no harm was seen: ${cause.says}`,
    zh: `违反了一条规则，但没有看到后果：${didWrong(cause.rule, cause.deed?.node).zh}`,
  };
}

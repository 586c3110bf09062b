/** The headline of a run, which the terminal and all reports share. */
import { describeOutages, finalOutage } from '../../check/facts/outage.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import type { SourceStory } from '../../explain/story/source-story.ts';
import type { Story } from '../../explain/story/story.ts';
import { describeViolationOf } from '../../explain/story/describe-rule.ts';
import type { Text } from '../../explain/story/text.ts';
import type { Judgement } from '../../check/verdict.ts';
import { detailsOf } from '../../check/violation-formats.ts';
import type { LocalReads } from '../../formats/history/history.ts';
import { passCaveats } from './pass-caveats.ts';

export function headline({
  verdict,
  exitCode,
  comparison,
  properties,
  cause,
  ignored = [],
  facts,
}: Pick<Judgement, 'verdict' | 'exitCode' | 'comparison' | 'properties' | 'cause'> &
  Partial<Pick<Judgement, 'ignored' | 'facts'>>): Text {
  const hasExpected = comparison !== undefined && comparison.expected.length > 0;
  switch (verdict) {
    case 'pass':
      return [
        passHeadline({ comparison, properties, cause, ignored }, facts?.localReads),
        ...passCaveats(facts?.localReads, comparison?.expected ?? []),
      ].reduce((text, more) => ({ en: `${text.en} ${more.en}`, zh: text.zh + more.zh }));
    case 'fail':
      return exitCode === 2
        ? {
            en: 'The cluster was unavailable when it had to serve requests.',
            zh: '集群在应当提供服务时不可用。',
          }
        : { en: 'A safety property was violated.', zh: '违反了一项安全性质。' };
    case 'undecided': {
      const outage = finalOutage(facts?.history ?? []);
      if (outage !== undefined)
        return {
          en: `The run ended without a verdict. ${describeOutages([outage])}`,
          zh: `运行结束，但无法判定。集群已有 ${outage.seconds} 秒没有完成任何${outage.kind === 'read' ? '读取' : '写入'}，${outage.isUnderFaults ? '这可能是注入的故障造成的' : '没有故障时也是如此'}。`,
        };
      return {
        en: `No ${hasExpected ? 'new ' : ''}violation was found, but some checks were inconclusive.`,
        zh: `没有发现${hasExpected ? '新的' : ''}违反，但部分检查无法判定。`,
      };
    }
    case 'error':
      return {
        en: 'The lab or its environment failed. This says nothing about the nodes.',
        zh: 'Raft Lab 或其运行环境出错，与被测节点无关。',
      };
  }
}

function passHeadline(
  {
    comparison,
    properties,
    cause,
    ignored,
  }: Pick<Judgement, 'properties' | 'cause' | 'ignored'> & {
    readonly comparison: Judgement['comparison'];
  },
  localReads: LocalReads | undefined,
): Text {
  if ((comparison?.expected.length ?? 0) > 0)
    return { en: 'Only expected failures were found.', zh: '只发现了预期中的失败。' };
  if (ignored.length > 0) return { en: 'All checks that count passed.', zh: '所有计入结果的检查均已通过。' };
  if (cause !== undefined || !properties.some(({ name }) => name === 'linearizable'))
    return { en: 'All checks that ran passed.', zh: '所有已执行的检查均已通过。' };
  if (localReads !== undefined)
    return {
      en: 'The checks found no lost write, no read of an unwritten value, and no other bug.',
      zh: '各项检查没有发现丢失的写入、读到从未写入的值或其他错误。',
    };
  return {
    en: 'The checks found no stale read, no lost write and no other bug.',
    zh: '各项检查没有发现过期读、丢失的写入或其他错误。',
  };
}

/** @param judgement the verdict without the expected failures */
export function runHeadline(judgement: Judgement, source: SourceStory | undefined): Text {
  const story = buildStory(judgement);
  return story === undefined ? headline(judgement) : storyHeadline(story, source);
}

/** The source says more about a violation or a crash, but wrong data that a client saw comes first. */
export function storyHeadline(
  { headline: { en, zh }, evidence }: Story,
  source: SourceStory | undefined,
): Text {
  return { en: (evidence.anomaly === undefined ? source?.headline : undefined) ?? en, zh };
}

/** Returns a warning if a node violated a Raft rule but the run did not fail. Otherwise returns undefined. */
export function ruleViolationNote({
  verdict,
  cause,
}: Pick<Judgement, 'verdict' | 'cause'>): Text | undefined {
  if (verdict === 'fail' || cause === undefined) return undefined;
  return {
    en: `A Raft rule was violated, but no check failed as a result: ${cause.says}`,
    zh: `违反了一条 Raft 规则，但没有导致检查失败：${describeViolationOf(cause.rule, detailsOf(cause)?.node).zh}`,
  };
}

/** Renders `summary.md`, a short report of a run for the job summary of a CI system. */
import { describeSurvived, survivedIn } from '../../check/survived.ts';
import type { Judgement } from '../../check/verdict.ts';
import { buildStory } from '../story/build-story.ts';
import { sidesOf } from '../story/story-lines.ts';
import { timeOf } from '../story/text.ts';
import { comparisonMarkdown } from './comparison.ts';
import { headline } from './headline.ts';
import { codeBlock, markdownDocument, markdownText, numberedList } from './markdown.ts';
import { nextCommand, type RunInfo } from './run-info.ts';
import { skipLines } from './skips.ts';
import { reportedJudgement } from '../../check/expected/compare-run.ts';

export function renderMarkdown(whole: Judgement, info: RunInfo): string {
  const judgement = reportedJudgement(whole);
  const { verdict, properties, skipped, comparison, facts } = judgement;
  const story = buildStory(judgement);
  const { reproducer, notes = [] } = info;
  const remarks = [
    ...properties
      .filter((property) => property.verdict === (verdict === 'undecided' ? 'undecided' : 'fail'))
      .map(({ name, evidence }) => `${name}: ${evidence[0]?.summary ?? ''}`),
    ...skipLines(skipped.filter(({ name }) => !name.includes('/'))),
    ...notes,
  ];
  return markdownDocument([
    `## ${verdict.toUpperCase()}: ${markdownText(info.source?.headline ?? (story?.headline ?? headline(judgement)).en)}`,
    markdownText(`${facts.plan.voters.length} × ${info.node}, seed ${facts.plan.seed}, in ${info.directory}`),
    verdict === 'pass' ? `Survived ${describeSurvived(survivedIn(facts))}.` : '',
    ...(story === undefined
      ? []
      : [
          numberedList(story.steps.map(({ atNs, sentence }) => `${timeOf(atNs)}: ${sentence.en}`)),
          ...sidesOf(story).map(([heading, sentence]) => markdownText(`${heading.en}: ${sentence.en}`)),
          codeBlock(nextCommand(info)),
        ]),
    ...(story === undefined || reproducer === undefined
      ? []
      : [
          '### Minimal reproducer',
          numberedList(reproducer.steps),
          markdownText(`Result: ${reproducer.seen}`),
          codeBlock(reproducer.again),
        ]),
    ...comparisonMarkdown(comparison),
    ...(remarks.length === 0
      ? []
      : ['### Details', remarks.map((remark) => `- ${markdownText(remark)}`).join('\n')]),
  ]);
}

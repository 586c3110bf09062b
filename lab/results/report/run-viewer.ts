/** Shows a failed run in the step-by-step view. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Judgement } from '../../check/verdict.ts';
import { buildStory } from '../story/build-story.ts';
import { windowsBefore } from '../story/message-arrows.ts';
import type { SourceStory } from '../story/source-story.ts';
import { sidesOf } from '../story/story-lines.ts';
import type { Story } from '../story/story.ts';
import { sourceSection } from './source-section.ts';
import { viewerPage } from './viewer-page.ts';
import { renderViewer, type View, type ViewerLink } from './viewer.ts';

/** Without this note, readers would wonder why a follower can be ahead of its leader. */
const stateNote = {
  en: 'Each node is shown in the state that it last reported.',
  zh: '图中的节点是它们最近一次报告的状态。',
};

export function runView(story: Story, facts: Facts): View {
  const windows = windowsBefore(
    story.steps.map(({ atNs }) => atNs),
    facts,
  );
  return {
    steps: story.steps.map((step, at) => ({ ...step, traffic: windows[at] })),
    key: story.key,
    marked: story.marked,
    stateNote,
    sides: sidesOf(story).map(([heading, sentence]) => ({
      style: sentence === story.correctBehaviour ? 'pass' : 'fail',
      heading,
      sentence,
    })),
  };
}

/** Returns the view of a run as a self-contained page, without the timeline. Undefined if the run did not fail. */
export function runViewerPage(whole: Judgement, source?: SourceStory, link?: ViewerLink): string | undefined {
  const judgement = reportedJudgement(whole);
  const story = buildStory(judgement);
  if (story === undefined) return undefined;
  const headline = { ...story.headline, en: source?.headline ?? story.headline.en };
  // The steps of the source story already quote the line.
  const location = source?.steps.length === 0 ? source.location : undefined;
  return viewerPage({ headline, verdict: 'fail' }, [
    ...sourceSection(source),
    renderViewer('story', { ...runView(story, judgement.facts), location, link }),
  ]);
}

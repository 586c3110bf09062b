/** Shows a failed run in the step-by-step view. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Recording } from '../../formats/recording/recording.ts';
import { markup, nothing } from '../../support/escape.ts';
import type { TimeWindow } from '../../explain/diagram/moment.ts';
import { renderRing } from '../../explain/diagram/ring.ts';
import { renderSpaceTime } from '../../explain/diagram/space-time.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { windowsBefore } from '../../explain/story/message-arrows.ts';
import { reportedFields } from '../../explain/story/reported-fields.ts';
import type { SourceStep, SourceStory } from '../../explain/story/source-story.ts';
import { sidesOf } from '../../explain/story/story-lines.ts';
import type { Story, StoryStep } from '../../explain/story/story.ts';
import { untranslated } from '../../explain/story/text.ts';
import { cutsDuring } from '../../explain/story/watched-cluster.ts';
import { storyHeadline } from './headline.ts';
import { bilingual } from './html-page.ts';
import { renderProofChart } from './proof-chart.ts';
import type { Caption } from './view-data.ts';
import { viewerPage } from './viewer-page.ts';
import { headlineOf, renderViewer, type ViewerContent } from './viewer.ts';
import { statesIn } from '../../explain/story/harm.ts';

const texts = {
  /** Without this note, readers would wonder why a follower can be ahead of its leader. */
  states: {
    en: 'Only what each node last reported is shown.',
    zh: '只显示各节点最近一次报告的内容。',
  },
  traffic: {
    en: 'Below are the last messages. Gold arrows are votes, and end when the candidate is elected. Green arrows are log entries. Blue arrows are acknowledgements, and end when the leader commits.',
    zh: '下方是最后几条消息。金色：选票，直到候选人当选。绿色：条目。蓝色：确认，直到领导者提交。',
  },
} as const;

export function runView(story: Story, facts: Facts, source: SourceStory | undefined): ViewerContent {
  const { recording, location, steps = [] } = source ?? {};
  const marked = [...new Set([...sharedAppliedIndex(story, facts), ...story.marked])];
  const captions = [
    ...steps.map((step) => sourceCaption(step, recording)),
    ...storyCaptions({ ...story, marked }, facts, recording !== undefined),
  ];
  return {
    headline: storyHeadline(story, source),
    captions: captions.toSorted((a, b) => (a.atNs ?? 0) - (b.atNs ?? 0)),
    recording,
    location,
    proof: renderProofChart(story.steps),
    ...(recording === undefined && { stateNote: texts.states, marked }),
    sides: sidesOf(story).map(([heading, sentence]) => ({
      style: sentence === story.correctBehaviour || sentence === story.expected ? 'pass' : 'fail',
      heading,
      sentence,
    })),
  };
}

/** Returns the index at which the evidence compares the states of two nodes, if it does. */
function sharedAppliedIndex({ evidence }: Story, facts: Facts): number[] {
  const [one = 0, other] = statesIn(evidence, facts).map((state) => state?.appliedIndex);
  return one > 0 && one === other ? [one] : [];
}

function storyCaptions({ steps, marked }: Story, facts: Facts, isRecorded: boolean): Caption[] {
  const windows = isRecorded
    ? []
    : windowsBefore(
        steps.map(({ atNs }) => atNs),
        facts,
      );
  return steps.map((step, at) => {
    const { atNs, sentence, mark, printed, moment } = step;
    return {
      atNs,
      sentence,
      mark,
      printed: printed?.lines.map((line) => `${printed.node}: ${line}`),
      ...(!isRecorded && {
        nodes: reportedFields(facts, moment, marked),
        diagram: diagramOf(step, windows[at], facts),
      }),
    };
  });
}

/** The ring of a request shows the request, and every link that was cut while it was open. */
function diagramOf({ moment, node, bar }: StoryStep, traffic: TimeWindow | undefined, facts: Facts): string {
  const ring =
    node === undefined
      ? renderRing(moment)
      : renderRing({ ...moment, cuts: cutsDuring(bar, facts) }, [`client → ${node}`, bar.label.en]);
  const messages =
    traffic === undefined
      ? nothing
      : markup`${bilingual('small', texts.traffic)}<figure>${renderSpaceTime(traffic, moment.atNs)}</figure>`;
  return markup`<div class="diagrams"><div class="cluster">${ring}</div>${messages}</div>`.text;
}

function sourceCaption(step: SourceStep, recording: Recording | undefined): Caption {
  const { atNs, node, kind, sentence, printed, file, line, excerpt } = step;
  const event = recording?.events.findLastIndex(
    (each) =>
      each.node === node &&
      each.atNs === atNs &&
      each.lines.some((ran) => ran.file === file && ran.line === line),
  );
  return {
    atNs,
    sentence: untranslated(sentence),
    isKey: kind === 'failure',
    event: event === -1 ? undefined : event,
    quote: { file, line, excerpt },
    printed: printed.map((text) => `${node}: ${text}`),
  };
}

/** Returns the view of a run as a self-contained page, without the timeline. Undefined if the run did not fail. */
export function runViewerPage(whole: Judgement, source?: SourceStory): string | undefined {
  const judgement = reportedJudgement(whole);
  const story = buildStory(judgement);
  if (story === undefined) return undefined;
  const view = runView(story, judgement.facts, source);
  return viewerPage({ headline: headlineOf(view), verdict: 'fail' }, [renderViewer('story', view)]);
}

/** Shows a failure that has neither a history nor a transcript, such as an API check, in the step-by-step view. */
import type { Recording } from '../../formats/recording/recording.ts';
import { untranslated, type Text } from '../../explain/story/text.ts';
import { markup, nothing, type Markup } from '../../support/escape.ts';
import { replayRow, type FailureScreen } from './failure-screen.ts';
import { definitions } from './finding-html.ts';
import { viewerPage } from './viewer-page.ts';
import { folded, headlineOf, renderViewer, type ViewerNote, type ViewerContent } from './viewer.ts';

interface Replay {
  readonly recording?: Recording | undefined;
  /** For each step of the screen, the number of recorded events before it. By default, the steps come last. */
  readonly positions?: readonly number[] | undefined;
}

/** The facts that get a tile, by their label. */
const headings = new Map<string, Text>([
  ['expected', { en: 'Expected', zh: '预期' }],
  ['hint', { en: 'Hint', zh: '提示' }],
]);

export function screenViewerPage(screen: FailureScreen, replay: Replay = {}): string {
  const headline = screenHeadline(screen, replay);
  return viewerPage({ headline, verdict: screen.verdict ?? 'fail' }, [screenViewer('story', screen, replay)]);
}

export function screenHeadline(screen: FailureScreen, replay: Replay): Text {
  return headlineOf(contentOf(screen, replay));
}

/** @param id tells the views of one page apart */
export function screenViewer(id: string, screen: FailureScreen, replay: Replay, heading = nothing): Markup {
  const { facts = [], exception = [], output = [] } = screen;
  return renderViewer(id, contentOf(screen, replay), {
    heading: markup`${heading}${definitions(replay.recording === undefined ? exception : [])}`,
    below: [
      definitions([...facts.filter(([label]) => !headings.has(label)), replayRow(screen)]),
      folded('What the node printed', output.join('\n')),
    ],
  });
}

function contentOf(screen: FailureScreen, { recording, positions }: Replay): ViewerContent {
  const { steps = [], facts = [] } = screen;
  return {
    headline: untranslated(screen.headline),
    recording,
    location: screen.location,
    captions: steps.map(({ text }, at) => ({ sentence: untranslated(text), position: positions?.[at] })),
    sides: facts.flatMap(([label, text]): ViewerNote[] => {
      const heading = headings.get(label);
      return heading === undefined || text === ''
        ? []
        : [{ style: 'pass', heading, sentence: untranslated(text) }];
    }),
  };
}

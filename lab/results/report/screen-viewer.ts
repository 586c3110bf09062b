/** Shows a failure that has neither a history nor a transcript, such as an API check, in the step-by-step view. */
import type { Recording } from '../../formats/recording/recording.ts';
import { untranslated, type Text } from '../../explain/story/text.ts';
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

export function screenViewerPage(screen: FailureScreen, { recording, positions }: Replay = {}): string {
  const { verdict = 'fail', steps = [], facts = [], exception = [], output = [] } = screen;
  const view: ViewerContent = {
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
  const below = [
    definitions([...facts.filter(([label]) => !headings.has(label)), replayRow(screen)]),
    folded('What the node printed', output.join('\n')),
  ];
  return viewerPage({ headline: headlineOf(view), verdict }, [
    renderViewer('story', view, { heading: definitions(recording === undefined ? exception : []), below }),
  ]);
}

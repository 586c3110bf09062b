/** The entry point of the page. */
import { render } from 'lit-html';
import { find } from '../../../../support/page/elements.ts';
import type { TutorialContent } from '../content.ts';
import { App } from './app.ts';
import { LiveCluster } from './live-cluster.ts';
import { toolbar, view } from './view.ts';
import { drawWithFocus, onViewerMessage } from './viewer-pane.ts';

const content = JSON.parse(document.querySelector('#content')?.textContent ?? '') as TutorialContent;
const app = new App(content, () => {
  document.documentElement.lang = app.locale;
  document.title = `${app.section.title} · Raft Lab`;
  const theme = find('#theme', HTMLElement);
  theme.title = theme.ariaLabel = app.texts.theme;
  render(toolbar(app), find('#toolbar', HTMLElement));
  drawWithFocus(app, () => render(view(app, cluster.element), document.body));
  cluster.follow();
});
const cluster = new LiveCluster(app);

const readLocation = (): void => app.read(location.hash.slice(1));

addEventListener('hashchange', readLocation);
addEventListener('message', (event) => onViewerMessage(app, event));
addEventListener('storage', () => app.follow());
// A page in the back-forward cache misses the events of other tabs.
addEventListener('pageshow', () => app.follow());
// The result may be about the text before another tab's change.
addEventListener('focus', () => {
  if (app.checksWhileTyping && app.status === 'edited') app.check();
});
addEventListener('beforeunload', (event) => {
  if (app.hasUnstoredWork) event.preventDefault();
});
addEventListener('keydown', (event) => {
  // The key that saves a file elsewhere checks it too, as under `verify --watch`.
  if (!(event.ctrlKey || event.metaKey) || !['Enter', 's'].includes(event.key)) return;
  event.preventDefault();
  app.check(event.key === 'Enter');
});

document.querySelector('#waiting')?.remove();
readLocation();
app.check();

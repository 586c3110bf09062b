/** The entry point of a page that has step-by-step views, but no timeline. */
import { translatePage, watchStories } from './story.ts';

translatePage();
watchStories();

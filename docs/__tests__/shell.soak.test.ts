/** The commands of all pages, with each kind of course code. */
import { isQuick, distinct, isInReadme, testCommands } from './testing/shell-tests.ts';

testCommands(distinct.filter((block) => !isInReadme(block) || !block.commands.every(isQuick)));

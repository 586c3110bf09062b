/** The search shrinks its failure, which takes too long for CI. */
import { testTranscripts } from './testing/first-failure-tests.ts';

testTranscripts((command) => command.includes('--stage search'));

import { testTranscripts } from './testing/first-failure-tests.ts';

testTranscripts((command) => !command.includes('--stage search'));

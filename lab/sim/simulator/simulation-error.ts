import type { Recording } from '../../formats/recording/recording.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import type { Row, ScreenStep } from '../../results/report/failure-screen.ts';
import { inconclusiveStage, type StageResult } from '../../stages/result.ts';
import { StageError } from '../../stages/stage.ts';

/** The test in which a node has exceeded a limit. */
export interface StoppedTest {
  /** As in "the test case one-vote". */
  readonly name: string;
  /** What it was waiting for, or had done last. */
  readonly progress?: string | undefined;
  /** The last messages that it exchanged with the node. */
  readonly steps?: readonly ScreenStep[] | undefined;
}

/** The node did something that virtual time cannot run, such as sleeping. That says nothing about its Raft. */
export class SimulationError extends StageError {
  /** The message without the location. */
  readonly problem: string;
  readonly location: SourceLocation | undefined;
  readonly recording: Recording | undefined;
  readonly test: StoppedTest | undefined;

  /** @param problem what the node did, and how to fix it */
  constructor(
    problem: string,
    location: SourceLocation | undefined,
    recording?: Recording,
    test?: StoppedTest,
  ) {
    const line = location === undefined ? '' : `${location.file}:${location.line}: `;
    super('usage', `${line}${problem}${test === undefined ? '' : ` It was stopped in ${test.name}.`}`);
    this.test = test;
    this.problem = problem;
    this.location = location;
    this.recording = recording;
  }

  resultOf(stageName: string): StageResult<undefined> {
    const { message, problem, location, recording, test } = this;
    const facts: Row[] =
      test === undefined ? [] : [['stopped in', [test.name, test.progress ?? []].flat().join(', ')]];
    return {
      ...inconclusiveStage(stageName, 'node', message, {
        verdict: 'unfinished',
        headline: problem,
        location,
        ...(test?.steps && { steps: test.steps }),
        facts,
        isSimulationError: true,
      }),
      summary: 'the node cannot run in virtual time',
      recording,
      blocks: true,
    };
  }
}

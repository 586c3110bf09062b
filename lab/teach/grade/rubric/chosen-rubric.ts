/** Derives the rubric of a class from the options of `grade`. */
import { readSkeleton, type Skeleton } from '../../raftgo/go-test/skeleton.ts';
import { usage } from '../../../support/lab-error.ts';
import { courseRubric, defaultRubric, rubricNamed } from './read-rubric.ts';
import { withParts, type Part, type Rubric } from './rubric.ts';
import { stepsRubric } from './steps-rubric.ts';
import { serviceFolders, topicsOfParts } from '../../raftgo/service-folder.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';
import { topicIn } from '../../../sim/counterexamples/tests.ts';

export type RubricChoice = Readonly<
  Partial<Record<'rubric' | 'step' | 'waive' | 'part' | 'skeleton' | 'clock', string | undefined>>
>;

/** Returns the letter of a part of MIT's lab, which had the number 2 before 2024. */
export function letterOf(part: string): string | undefined {
  return /^[23]([A-D])$/.exec(part.trim().toUpperCase())?.[1];
}

/** The submissions have no influence on the choice, or a student could pick the rubric of an autograder. */
export async function chosenRubric(
  choice: RubricChoice,
  onNotice?: (notice: string) => void,
): Promise<{ readonly rubric: Rubric; readonly skeleton?: Skeleton | undefined }> {
  if (choice.step !== undefined) return { rubric: await stepsRubric(choice.step, choice.waive) };
  if (choice.waive !== undefined)
    throw usage(
      `--waive ${choice.waive} needs --step, because only the tutorial's steps require recommendations.`,
    );
  const isForCourse = (choice.skeleton ?? letterOf(choice.part?.split(',')[0] ?? '')) !== undefined;
  const name = choice.rubric ?? serviceRubricFor(choice.part) ?? 'default';
  const read = await rubricNamed(name, isForCourse ? courseRubric : defaultRubric, onNotice);
  if (read.service !== undefined && choice.clock === 'real')
    throw usage(
      "The scenarios of the key-value lab need virtual time. Omit --clock. With --skeleton, the course's tests run in real time.",
    );
  const skeleton =
    choice.skeleton === undefined ? undefined : await readSkeleton(choice.skeleton, read.service);
  const rubric = skeleton === undefined ? read : withCourseTests(read, skeleton);
  return { rubric: withParts(rubric, choice.part), skeleton };
}

/** Only the lab with versions has a part 4c. */
function serviceRubricFor(parts = ''): string | undefined {
  if (!/^\s*4[a-c]/i.test(parts)) return undefined;
  return serviceFolders[/4c/i.test(parts) ? 'versioned' : 'append'];
}

/** The parts' names differ by year, so the topic decides. The tests of `rsm` count for the part without snapshots. */
function servicePartOf({ parts }: Rubric, api: ServiceApi, letter: string): Part | undefined {
  const topic = topicsOfParts[api][letter.toLowerCase()] ?? 'kv';
  return parts.find(({ scenarios = [] }) => scenarios.some((name) => topicIn(name) === topic));
}

/** A part for which the skeleton has no tests is left out, because that year's course did not have it. */
function withCourseTests(rubric: Rubric, { tests, digest, service }: Skeleton): Rubric {
  if (rubric.parts.some(({ line }) => line !== undefined))
    throw usage(
      '--skeleton needs a rubric with caps (docs/reference/grading.md). Omit --rubric to use the built-in one.',
    );
  const parts = rubric.parts.flatMap((part) => {
    const letter = letterOf(part.name);
    if (service === undefined && letter === undefined) return part;
    const courseTests = tests
      .filter((test) =>
        service === undefined ? test.part === letter : servicePartOf(rubric, service.api, test.part) === part,
      )
      .map(({ name }) => name);
    return courseTests.length === 0 ? [] : { ...part, courseTests };
  });
  if (parts.every(({ courseTests }) => courseTests === undefined))
    throw usage(
      "No part of the rubric has tests in the skeleton. Name the parts like the course's, such as 3a.",
    );
  return { ...rubric, skeleton: digest, parts };
}

import { withPartPerItem } from '../../../formats/migrate/rubric-without-caps.ts';
import { dirname, join, resolve } from 'node:path';
import type { Rule } from '../../../check/rules/rules.ts';
import type { NodeSpec } from '../../../cluster/node-spec.ts';
import { contractSections } from '../../../conformance/api/catalogue.ts';
import { documentMebibytesMax, LocatedDocument } from '../../../formats/plan/located-document.ts';
import { plannedFaults } from '../../../formats/plan/scenario/plan-scenarios.ts';
import { topics } from '../../../scenario/topics.ts';
import { scenarioNames } from '../../../sim/counterexamples/tests.ts';
import { readSelectedPlan } from '../../stages/judged-plan.ts';
import { FileError } from '../../../support/file-error.ts';
import { readText } from '../../../support/read-text.ts';
import { casesOfItem } from './cases-of-item.ts';
import { rubricPoints, withDigest, type Item, type Part, type PlanItem, type Rubric } from './rubric.ts';
import { rubricFileSchema, type RubricFile } from './rubric-file.ts';
import { withRules } from './rules-of-parts.ts';
import { usage } from '../../../support/lab-error.ts';
import { serviceFolders } from '../../raftgo/service-folder.ts';

/** The rubric that comes with the lab. */
export const defaultRubric = join(import.meta.dirname, 'default/rubric.yaml');
/** The rubric for the Raft lab of MIT's 6.5840. */
export const courseRubric = join(import.meta.dirname, 'course/rubric.yaml');

/** The rubrics for the key-value lab. Each is named after the folder of its year. */
export const serviceRubrics = new Map(
  Object.values(serviceFolders).map((name) => [name, join(import.meta.dirname, `course/${name}.yaml`)]),
);

/** What `--rubric` takes besides a file. */
export const builtInRubrics: readonly string[] = ['default', 'minimal', ...serviceRubrics.keys()];

/**
 * Reads the rubric that `--rubric` means.
 * @param usual the file that `default` stands for
 */
export function rubricNamed(
  name: string,
  usual: string,
  onNotice?: (notice: string) => void,
): Promise<Rubric> {
  if (name === 'minimal') return minimalRubric();
  return readRubric(name === 'default' ? usual : (serviceRubrics.get(name) ?? name), onNotice);
}

export function rubricFor({ program }: NodeSpec, name = 'default'): Promise<Rubric> {
  return rubricNamed(name, program.kind === 'course' ? courseRubric : defaultRubric);
}

/** The parts of the default rubric that need no optional feature, with equal shares of its points. */
async function minimalRubric(): Promise<Rubric> {
  const whole = await readRubric(defaultRubric);
  const parts = whole.parts.filter(({ needs }) => needs.length === 0);
  const points = rubricPoints(whole) / parts.length;
  return withDigest({ ...whole, parts: parts.map((part) => ({ ...part, points })) });
}

const advice = 'The fields of a rubric are described in docs/reference/grading.md.';

/** The number of episodes of a part that has scenarios, but does not say how many. */
const defaultEpisodes = 8;

/**
 * @param onNotice is told if the rubric is scored otherwise than it was written for
 * @throws LabError `usage` that lists every invalid line of the rubric or of one of its plans
 */
export async function readRubric(file: string, onNotice?: (notice: string) => void): Promise<Rubric> {
  const text = await readText(file, 'the rubric', documentMebibytesMax);
  const parsed = new LocatedDocument(text, 'rubric').parse(rubricFileSchema);
  if ('problems' in parsed) throw new FileError(file, parsed.problems, advice);
  const { parts, title, buildSeconds, caps, service } = parsed.data;
  const namedSections = parts.flatMap(({ items }) =>
    items.flatMap(({ contract }) => (Array.isArray(contract) ? contract : [])),
  );
  const rest = contractSections.filter((section) => !namedSections.includes(section));
  const read: Part[] = [];
  for (const part of parts) {
    const items: Item[] = [];
    for (const item of part.items) items.push(await readItem(item, part, parts, rest, dirname(file)));
    const { name, description: says, needs, judgedBy, points = 0, search } = part;
    const scenarios = topics.flatMap((topic) =>
      part.scenarios?.includes(topic) === true
        ? scenarioNames(topic, part.episodes ?? defaultEpisodes, part.limits === true, part.neighbours)
        : [],
    );
    read.push({
      name,
      says,
      needs,
      judgedBy,
      items,
      points,
      ...(search && { search }),
      ...(scenarios.length > 0 && { scenarios }),
      ...(part.scenarios?.includes('reads') === true && { hasReadScenarios: true }),
    });
  }
  if (caps === undefined) {
    const { notice, ...migrated } = withPartPerItem(parsed.data, read);
    onNotice?.(notice);
    return withDigest({ title, buildSeconds, ...migrated });
  }
  const covering = (rule: Rule): number => parts.findIndex(({ covers }) => covers?.includes(rule.part));
  return withDigest({
    title,
    buildSeconds,
    caps,
    ...(service && { service }),
    parts: withRules(read, covering),
  });
}

async function readItem(
  item: RubricFile['parts'][number]['items'][number],
  part: RubricFile['parts'][number],
  parts: RubricFile['parts'],
  rest: readonly string[],
  directory: string,
): Promise<Item> {
  const { name, description: says, needs, plan, seeds = [], contract, rules } = item;
  if (contract !== undefined)
    return { kind: 'contract', name, says, sections: Array.isArray(contract) ? contract : rest };
  const about = { name, says, needs: [...new Set([...part.needs, ...needs])] };
  const planItem: PlanItem | undefined =
    plan === undefined
      ? undefined
      : { kind: 'plan', ...about, plan: await readSelectedPlan(resolve(directory, plan)), seeds };
  if (planItem !== undefined && plannedFaults(planItem.plan).some(({ kind }) => kind === 'corrupt'))
    throw usage(
      `The plan ${plan} of the item ${name} has the fault corrupt, which cannot count in a grade: Raft assumes stable storage. Remove that fault.`,
    );
  if (planItem !== undefined && rules === undefined) return planItem;
  return {
    kind: 'rules',
    ...about,
    cases: casesOfItem(parts, part, item),
    ...(planItem === undefined ? {} : { otherwise: planItem }),
  };
}

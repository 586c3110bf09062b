/** The rubric of `grade --step`: a part for each lab of the tutorial, whose tests are the checkpoints. */
import {
  readSteps,
  stepSelection,
  stepsNamed,
  waiversNamed,
  type TutorialStep,
} from '../../tutorial/steps.ts';
import { defaultRubric, readRubric } from './read-rubric.ts';
import { partSearchSchema, withDigest, type Item, type Part, type Rubric } from './rubric.ts';
import { withRules } from './rules-of-parts.ts';

/** Only a scale: every step counts the same. */
const pointsPerStep = 5;

/**
 * @param list labs or steps, such as `1,2.3`. An optional step counts only if it is named itself.
 * @param waive the value of `--waive`
 */
export async function stepsRubric(list: string, waive = 'none'): Promise<Rubric> {
  const all = await readSteps();
  const waivers = waiversNamed(waive, all);
  const named = list.split(',').map((name) => name.trim());
  const steps = stepsNamed(list, all).filter(({ id, optional }) => !optional || named.includes(id));
  const labs = [...Map.groupBy(steps, ({ lab }) => lab)];
  const parts = await Promise.all(
    labs.map(async ([lab, own]): Promise<Part> => ({
      name: `lab-${lab}`,
      says: own.map(({ id, title }) => `${id} ${title}.`).join(' '),
      needs: [],
      judgedBy: own.find(({ plan }) => plan !== undefined)?.judgedBy ?? [],
      items: (await Promise.all(own.map((step) => itemsOf(step, waivers)))).flat(),
      points: pointsPerStep * own.length,
      ...searchOf(own),
    })),
  );
  return withDigest({
    ...(await readRubric(defaultRubric)),
    title: 'The Raft tutorial',
    parts: withRules(parts, ({ step }) => labs.findIndex(([, own]) => own.some(({ id }) => id === step))),
  });
}

/** As in `verify --step`, the step that ends a lab also has a search. */
function searchOf(steps: readonly TutorialStep[]): Pick<Part, 'search'> {
  const search = steps.findLast(({ endsLab }) => endsLab)?.search;
  // Parsing puts the fields in the order in which the journal returns them, on which a job's digest depends.
  return search ? { search: partSearchSchema.parse({ seeds: search.seeds, ...search.shape }) } : {};
}

async function itemsOf(step: TutorialStep, waivers: readonly string[]): Promise<Item[]> {
  const { api, cases, plans, needs } = await stepSelection(step);
  const about = { name: `step-${step.id}`, says: step.title, checkpoint: `step ${step.id}` };
  const [checks, names] = [api.map(({ name }) => name), cases.map(({ name }) => name)];
  const waived = names.filter((name) => waivers.includes(name));
  const items: Item[] = [];
  if (api.length > 0) items.push({ kind: 'contract', ...about, sections: [], checks, needs });
  if (cases.length > 0)
    items.push({
      kind: 'rules',
      ...about,
      needs,
      cases: names,
      ...(waived.length > 0 && { waived }),
    });
  for (const { plan } of plans) items.push({ kind: 'plan', ...about, needs, plan, seeds: [plan.seed] });
  return items;
}

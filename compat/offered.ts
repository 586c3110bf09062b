/** Lists every public name that users' programs, scripts and stored files may rely on, one per line. */
import { readFileSync, writeFileSync } from 'node:fs';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import ts from 'typescript';
import { parse } from 'yaml';
import * as z from 'zod';
import { usage as checkerUsage } from '../checker/cli/arguments.ts';
import { catalogue } from '../checker/formats/catalogue.ts';
import { everyCommand } from '../lab/cli/commands.ts';
import { contractSections, features } from '../lab/conformance/api/doctor.ts';
import { formerMutants, formerSections, removedMutants } from '../lab/support/former-names.ts';
import { rubricFileSchema } from '../lab/teach/grade/rubric/rubric-file.ts';
import { manifestSchema } from '../lab/formats/manifest.ts';
import { classLineSchema, jobLineSchema } from '../lab/teach/grade/work/journal-lines.ts';
import { historyEventSchema } from '../lab/formats/history/history.ts';
import { mutants } from '../lab/support/mutants.ts';
import { faultSchema, planSchema } from '../lab/formats/plan/plan.ts';
import type { Results } from '../lab/results/report/results.ts';
import { selectCases, knownCases } from '../lab/conformance/cases/all-cases.ts';
import { pagesOf } from '../lab/results/serve/pages.ts';
import { reproducerSchema } from '../lab/conformance/reproducer/reproducer.ts';
import { stepSchema } from '../lab/conformance/steps/steps.ts';
import { nodeRecordSchema } from '../lab/results/run-store/node-record.ts';
import { raftRuleNames } from '../lab/check/rules/rules.ts';
import { propertyNames, workloadPropertyNames } from '../lab/check/verdict.ts';
import { recheckRun } from './recheck-run.ts';
import { rulesJson } from './rules-json.ts';

const root = resolve(import.meta.dirname, '..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

const packages = {
  'raft-lab': 'lab/index.ts',
  'raft-lab/testkit': 'lab/testkit/index.ts',
  'raft-lab/jest': 'lab/jest/index.ts',
  'porcupine-ts': 'checker/index.ts',
  'porcupine-ts/workers': 'checker/workers/index.ts',
  '@raft-lab/workloads': 'workloads/index.ts',
  '@raft-lab/node': 'node/index.ts',
};

const listFile = 'compat/offered.txt';

/** Returns the lines of `offered.txt`. Lines are added to that file, but never removed. */
export function releasedNames(): readonly string[] {
  return read(listFile).trimEnd().split('\n');
}

/** Adds the current public names to `offered.txt`. */
export async function extendList(): Promise<void> {
  const lines = new Set([...releasedNames(), ...(await currentNames())]);
  writeFileSync(join(root, listFile), `${[...lines].sort().join('\n')}\n`);
}

export async function currentNames(): Promise<readonly string[]> {
  const of = (kind: string, names: Iterable<string>): string[] => [...names].map((name) => `${kind} ${name}`);
  const lines = [
    ...Object.entries(packages).flatMap(([name, file]) => of(`import ${name}`, exportsOf(file))),
    ...(await commandLines()),
    ...of('porcupine-ts check', new Set(checkerUsage.match(/--[a-z]+/g))),
    ...of('porcupine-ts check --model', Object.keys(catalogue)),
    ...makeTargets(),
    ...of('route of serve', routes()),
    ...of('route of the contract', contractRoutes()),
    ...of('plan.json', fieldsOf(planSchema)),
    ...of('fault', fieldsOf(faultSchema)),
    ...of('history.jsonl', fieldsOf(historyEventSchema)),
    ...of('journal.jsonl', [...fieldsOf(jobLineSchema), ...fieldsOf(classLineSchema)]),
    ...of('node.json', fieldsOf(nodeRecordSchema)),
    ...of('results.json', keysOf(await failedResults())),
    ...of('small-test.json', reproducerFields()),
    ...of('rules.json', keysOf(rulesJson)),
    ...of(
      'rules.json',
      rulesJson.answers.map(({ outcome }) => `answers[].outcome = ${outcome}`),
    ),
    ...of('raft-lab.json', fieldsOf(manifestSchema)),
    ...of('rubric', fieldsOf(rubricFileSchema)),
    ...of('section of the contract', [...contractSections, ...formerSections.keys()]),
    ...of('feature', features),
    ...of('property', [...propertyNames, ...workloadPropertyNames]),
    ...of('rule', raftRuleNames),
    ...of(
      'test case',
      knownCases.map(({ name }) => name),
    ),
    ...raftRuleNames.flatMap((rule) => of(`rule ${rule} selects`, casesOf(rule))),
    ...of('Jest matcher', matchers()),
    ...of('mutant', [...mutants.map(({ name }) => name), ...formerMutants.keys(), ...removedMutants]),
  ];
  return [...new Set(lines)].sort();
}

/**
 * Returns the names of the test cases that `--only <rule>` selects. The list is empty for a rule that has no
 * test case of its own and is only checked while other test cases run.
 */
function casesOf(rule: string): string[] {
  const isSelectable = knownCases.some((testCase) => testCase.rule === rule || testCase.name === rule);
  return isSelectable ? selectCases(rule).map(({ name }) => name) : [];
}

/**
 * Returns the field names of a reproducer file. The fields of a step are prefixed with the kind of step, as
 * in `step append: peers`.
 */
function reproducerFields(): string[] {
  const steps = stepSchema.options.flatMap((step) =>
    fieldsOf(step).map((field) => `step ${step.shape.do.value}: ${field}`),
  );
  return [...fieldsOf(reproducerSchema).filter((field) => !/^(node\.|steps\[)/.test(field)), ...steps];
}

function matchers(): string[] {
  const file = 'lab/testkit/matchers.ts';
  return ts
    .createSourceFile(file, read(file), ts.ScriptTarget.Latest)
    .statements.filter(ts.isInterfaceDeclaration)
    .filter(({ name }) => name.text === 'RunMatchers')
    .flatMap(({ members }) =>
      members.flatMap(({ name }) => (name !== undefined && ts.isIdentifier(name) ? name.text : [])),
    );
}

function exportsOf(file: string): string[] {
  const source = ts.createSourceFile(file, read(file), ts.ScriptTarget.Latest);
  const declarations = source.statements.filter(ts.isExportDeclaration);
  return declarations.flatMap(({ exportClause, isTypeOnly, moduleSpecifier }) => {
    if (exportClause === undefined && moduleSpecifier !== undefined && ts.isStringLiteral(moduleSpecifier))
      return exportsOf(join(dirname(file), moduleSpecifier.text));
    if (exportClause === undefined || !ts.isNamedExports(exportClause))
      throw new TypeError(`${file} must name each of its exports`);
    return exportClause.elements.map((each) => {
      const isType = isTypeOnly || each.isTypeOnly;
      return `${isType ? 'type ' : ''}${each.name.text}`;
    });
  });
}

async function commandLines(): Promise<string[]> {
  type Command = Awaited<ReturnType<typeof everyCommand>>;
  const linesOf = (command: Command, path: string): string[] => [
    ...command.options.flatMap(({ long, short, argChoices = [] }) => [
      ...[long, short].flatMap((flag) => (flag == null ? [] : [`${path} ${flag}`])),
      ...argChoices.map((choice) => `${path} ${long ?? ''} ${choice}`),
    ]),
    ...command.commands.flatMap((each) => [
      `${path} ${each.name()}`,
      ...linesOf(each, `${path} ${each.name()}`),
    ]),
  ];
  return linesOf(await everyCommand(), 'raft-lab');
}

/** Make targets that only benchmark or test this project, and are therefore not public. */
const internalTargets =
  /^(bench|fuzz)-|^(golden|power|mine|sim-mutants|toxiproxy|slurm|pack|build|version|offered|test-(long|sim|system|soak))$/;

/**
 * Returns the public make targets and their variables. Deprecated aliases of targets always count as public.
 * A target is such an alias if its help text starts with `# `.
 */
function makeTargets(): string[] {
  const described = (read('Makefile') + read('bench/targets.mk')).matchAll(/^([a-z-]+):.*?## (.*)$/gm);
  return [...described]
    .filter(([, target = '', help = '']) => help.startsWith('# ') || !internalTargets.test(target))
    .flatMap(([, target, help = '']) => [
      `make ${target}`,
      ...[...help.matchAll(/\b([A-Z]+)=/g)].map(([, name]) => `make ${target} ${name}=`),
    ]);
}

function routes(): string[] {
  return pagesOf('', undefined).stack.flatMap(({ route }) =>
    route === undefined ? [] : route.stack.map(({ method }) => `${method.toUpperCase()} ${route.path}`),
  );
}

function contractRoutes(): string[] {
  const { paths } = parse(read('docs/openapi.yaml')) as { paths: Record<string, Record<string, unknown>> };
  return Object.entries(paths).flatMap(([path, calls]) =>
    Object.keys(calls)
      .filter((method) => /^(get|put|post|delete|patch)$/.test(method))
      .map((method) => `${method.toUpperCase()} ${path}`),
  );
}

/**
 * Schemas that are nested in other schemas. Their fields are listed once under the schema's own name, and not
 * again wherever the schema is nested.
 */
const shared = z.registry<{ id: string }>();
shared.add(planSchema, { id: 'plan' });
shared.add(faultSchema, { id: 'fault' });

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly prefixItems?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
}

/** Returns the paths of all fields, such as `schedule[].id`, and the values of enumerated fields. */
function fieldsOf(schema: z.ZodType): string[] {
  const walk = (part: Schema, path: string): string[] => [
    ...(part.enum ?? [part.const]).flatMap((word) => (typeof word === 'string' ? [`${path} = ${word}`] : [])),
    ...Object.entries(part.properties ?? {}).flatMap(([name, field]) => {
      const inner = path === '' ? name : `${path}.${name}`;
      return [inner, ...walk(field, inner)];
    }),
    ...[part.items ?? [], part.prefixItems ?? []].flat().flatMap((item) => walk(item, `${path}[]`)),
    ...[...(part.anyOf ?? []), ...(part.oneOf ?? [])].flatMap((variant) => walk(variant, path)),
  ];
  const document = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any', metadata: shared });
  const id = shared.get(schema)?.id;
  return walk((id === undefined ? document : document.$defs?.[id]) as Schema, '');
}

/**
 * Returns the contents of results.json for a failed run. A passing run would not do, because its results have
 * no evidence fields.
 */
async function failedResults(): Promise<Results> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-offered-'));
  await cp(join(import.meta.dirname, 'testdata/d14cd4e/runs/sim-stale-read'), folder.path, {
    recursive: true,
  });
  return await recheckRun(folder.path);
}

/**
 * Fields of results.json whose keys vary from run to run, such as the kinds of operations or faults. Those
 * keys are not part of the file format, so they are not listed.
 */
const byKind = ['examined', 'latencyMs', 'faults'];

function keysOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => keysOf(item, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => {
    const field = path === '' ? name : `${path}.${name}`;
    return [field, ...(byKind.includes(name) ? [] : keysOf(inner, field))];
  });
}

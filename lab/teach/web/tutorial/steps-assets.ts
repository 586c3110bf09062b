import { readFileSync } from 'node:fs';

export const stepsYaml: string = readFileSync(new URL('../../tutorial/steps.yaml', import.meta.url), 'utf8');

/** Imports modules from the lab that is measured, which may be a clone of another commit. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type * as allCases from '../../lab/conformance/cases/all-cases.ts';
import type * as buildWasm from '../../lab/raftgo/build-wasm.ts';
import type * as searchSeeds from '../../lab/sim/campaign/search-seeds.ts';
import type * as conformance from '../../lab/sim/conformance.ts';
import type * as courseCases from '../../lab/sim/raftgo/course-cases.ts';
import type * as courseProgram from '../../lab/sim/raftgo/course-program.ts';
import type * as simRun from '../../lab/sim/sim-run.ts';

interface Modules {
  'conformance/cases/all-cases': typeof allCases;
  'raftgo/build-wasm': typeof buildWasm;
  'sim/campaign/search-seeds': typeof searchSeeds;
  'sim/conformance': typeof conformance;
  'sim/raftgo/course-cases': typeof courseCases;
  /** As it was before the search had its own defaults. */
  'sim/raftgo/course-plan': { courseDefaults: object; courseKinds: searchSeeds.SearchOptions['kinds'] };
  'sim/raftgo/course-program': typeof courseProgram;
  'sim/sim-run': typeof simRun;
}

export function importFrom<Name extends keyof Modules>(lab: string, name: Name): Promise<Modules[Name]> {
  // Up to 0.6.0, the folders `raftgo` were named `course`.
  const path = existsSync(join(lab, 'lab/raftgo')) ? name : name.replace('raftgo', 'course');
  return import(join(lab, 'lab', `${path}.ts`)) as Promise<Modules[Name]>;
}

/**
 * Follows the course as a student does: creates a starter, applies each step's patch from
 * `examples/solved`, runs `verify`, and compares its output with the page. It also runs the cluster that a student
 * starts by hand. `tutorial.soak.test.ts` has the other steps.
 *
 * The full output of each step is kept in `store/course/<language>/<step>.txt`. To run one step:
 *
 *     make test-nightly TESTS="docs/__tests__/tutorial -t 'in python step 2.3'"
 */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { labRoot } from '../../lab/support/lab-root.ts';
import { languages } from './testing/tutorial.ts';
import { sampled, run, describeStarter, testStep, testByHand } from './testing/tutorial-tests.ts';

for (const language of languages)
  describeStarter(language, (applyUpTo) => {
    for (const id of sampled[language] ?? []) testStep(language, id, applyUpTo);
    if (language === 'python') testByHand(language);
    if (language === 'typescript')
      test('the solution type-checks', () => {
        applyUpTo(Infinity);
        const modules = join(labRoot, 'node_modules');
        const check = `node '${modules}/typescript-native/bin/tsc' --noEmit --typeRoots '${modules}/@types'`;
        expect(run(check)).toEqual({ status: 0, output: '' });
      });
  });

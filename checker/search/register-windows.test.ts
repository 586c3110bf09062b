import { expect, test } from '@jest/globals';
import { bruteForce } from '../brute-force.ts';
import { casRegister } from '../models/register.ts';
import { seededDraw } from '../testing/draw.ts';
import { smallHistoryWithTimeouts } from '../testing/simulated-history.ts';
import { initialNumber, type RegisterOperation, smallHistory } from '../testing/small-history.ts';
import { windowOf } from './register-windows.ts';

const model = casRegister<number>({ initial: initialNumber });

/** Decides by brute force whether each window of a history is linearizable. */
function windowVerdicts(history: readonly RegisterOperation[]): boolean[] {
  const { register } = model;
  if (register === undefined) throw new TypeError('The model is not a register.');
  const ends = history
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => a.return - b.return)
    .map((each) => history.indexOf(each));
  return ends.flatMap((_, from) =>
    ends.slice(from).map((_, length) => {
      const { view, operations } = windowOf(register, history, ends, from, from + length);
      const inside = casRegister<number>({ initial: Number(view.initial) });
      return bruteForce(inside, operations as readonly RegisterOperation[]);
    }),
  );
}

test.each([smallHistory, smallHistoryWithTimeouts])(
  'a history is linearizable iff all its windows are: %p',
  (generate) => {
    let narrow = 0;
    for (let seed = 1; seed <= 1_500; seed++) {
      const history = generate(seededDraw(seed), 6);
      const illegal = windowVerdicts(history).filter((isLegal) => !isLegal).length;
      expect([seed, illegal === 0]).toEqual([seed, bruteForce(model, history)]);
      if (illegal > 1) narrow++;
    }
    // Not only the window that covers the whole history finds violations.
    expect(narrow).toBeGreaterThan(100);
  },
);

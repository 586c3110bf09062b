/** Halving the interval this often is exact to six digits. */
const bisections = 20;

/**
 * Returns the lower end of the one-sided Clopper-Pearson interval: a lower chance would give this many successes in
 * less than `1 - confidence` of all experiments.
 */
export function chanceAtLeast(successes: number, trials: number, confidence: number): number {
  let [low, high] = [0, successes === 0 ? 0 : 1];
  for (let step = 0; step < bisections; step += 1) {
    const chance = (low + high) / 2;
    if (chanceOfFewer(successes, trials, chance) > confidence) low = chance;
    else high = chance;
  }
  return low;
}

function chanceOfFewer(successes: number, trials: number, chance: number): number {
  let [sum, exactly] = [0, (1 - chance) ** trials];
  for (let count = 0; count < successes; count += 1) {
    sum += exactly;
    exactly *= ((trials - count) / (count + 1)) * (chance / (1 - chance));
  }
  return sum;
}

/** What `make site SOLUTIONS=no` leaves out. */
export const hasSolutions: boolean = process.env.SOLUTIONS !== 'no';

/** The complete Rafts among the examples would serve as solutions too. */
export function isWithheld(path: string): boolean {
  return !hasSolutions && /^(?:examples\/(?:solved|python|mit)|node)\//.test(path);
}

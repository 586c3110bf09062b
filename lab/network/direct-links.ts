/**
 * The links of a node with fake peers. The lab is the other end of each link, so there is no proxy to inject
 * faults.
 */
import { LabError } from '../support/lab-error.ts';
import type { Links } from './links.ts';

const refuse = (): Promise<never> =>
  Promise.reject(new LabError('links', 'network faults cannot be injected into the links to fake peers'));

export const directLinks: Links & Record<'suspend' | 'resume', () => Promise<void>> = {
  impose: refuse,
  move: refuse,
  lift: refuse,
  reset: () => Promise.resolve(),
  suspend: () => Promise.resolve(),
  resume: () => Promise.resolve(),
};

import { requireLinux } from '../../../support/linux-facilities.ts';

/**
 * Without /proc and sandbox users, a process of one submission could outlive its job and affect the next.
 * @throws LabError `environment`
 */
export function requireGradingSystem(): void {
  requireLinux(
    'Grading',
    'Only there can the lab find every process of a submission. Grade on a Linux machine or virtual machine, or test a single node with "verify".',
  );
}

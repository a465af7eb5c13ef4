import { isJob, type RoleSummary } from '../api/cluster';
import { bytes, count, some } from './format';

export const jobNames = (roles: RoleSummary[]) => new Set(roles.filter(isJob).map((role) => role.name));

/** What a node runs. Jobs are only counted, because there can be hundreds. */
export function workloadOf(names: string[], jobs: Set<string>): string {
  const roles = names.filter((name) => !jobs.has(name));
  const jobCount = names.length - roles.length;
  return [some(roles, 3), jobCount > 0 && count(jobCount, 'job')].filter(Boolean).join('; ');
}

/** A version with its commit hash shortened as Git does. */
export const shortVersion = (version: string | null | undefined) => version?.replace(/(\+[0-9a-f]{8})[0-9a-f]+/, '$1');

/** The used space of a volume. Only its size is known while it is not mounted. */
export function usageOf(used: number | null | undefined, total: number): { text: string; isFull: boolean } {
  if (used === null || used === undefined || total === 0) return { text: `unknown, of ${bytes(total)}`, isFull: false };
  const share = Math.round((100 * used) / total);
  return { text: `${bytes(used)} of ${bytes(total)} (${share} %)`, isFull: share >= 95 };
}

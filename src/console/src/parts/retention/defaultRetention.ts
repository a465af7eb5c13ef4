import type { Policy } from '../../api/management';

/** The retention of a new policy. Its undo period is the one that `holdfast coverage protect` sets. */
export const defaultRetention: Policy['retention'] = { keep: { daily: '7', weekly: '5', monthly: '12' }, delay: '7d' };

/** The undo period of a policy or a copy, or null if it has none. */
export function undoPeriodOf(retention: Policy['retention'] | null | undefined): string | null {
  const delay = retention?.delay || '7d';
  return /[1-9]/.test(delay) ? delay : null;
}

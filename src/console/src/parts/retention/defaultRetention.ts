import type { Policy } from '../../api/management';

/** The retention of a new policy. Its undo period is the one that `holdfast coverage protect` sets. */
export const defaultRetention: Policy['retention'] = { keep: { daily: '7', weekly: '5', monthly: '12' }, delay: '7d' };

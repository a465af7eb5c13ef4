import type { CoverageItem } from '../api/management';

export const statusOf = (item: CoverageItem): 'gap' | 'accepted' | 'protected' =>
  item.protected ? 'protected' : item.gaps.every((gap) => gap.accepted) ? 'accepted' : 'gap';

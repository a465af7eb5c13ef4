import type { CoverageItem } from '../../api/management';

export function statusOf(item: CoverageItem): 'gap' | 'accepted' | 'unconfirmed' | 'protected' {
  if (item.protected) return item.unconfirmed ? 'unconfirmed' : 'protected';
  return item.gaps.every((gap) => gap.accepted) ? 'accepted' : 'gap';
}

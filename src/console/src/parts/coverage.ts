import type { CoverageItem, CoverageSummary } from '../api/management';
import { count } from './format';
import { toneOf, type Tone } from './tone';

export const statusOf = (item: CoverageItem): 'gap' | 'accepted' | 'protected' =>
  item.protected ? 'protected' : item.gaps.every((gap) => gap.accepted) ? 'accepted' : 'gap';

/** The overview's tile. The summary is null while the service cannot evaluate coverage. */
export function summarizeCoverage(summary: CoverageSummary | null): { tone: Tone; value: string; text: string } {
  if (!summary) return { tone: 'warn', value: 'Unknown', text: 'Coverage could not be evaluated yet.' };
  const text = `${summary.protected} of ${count(summary.items, 'item')} protected`;
  return summary.openGaps > 0
    ? { tone: 'bad', value: count(summary.openGaps, 'open gap'), text }
    : {
        tone: 'ok',
        value: 'No open gaps',
        text: summary.acceptedGaps > 0 ? `${text}, ${count(summary.acceptedGaps, 'gap')} accepted` : text,
      };
}

/** The overview's headline. An earlier release of the service reports no coverage at all. */
export function overviewBadge(
  store: string,
  coverage: CoverageSummary | null | undefined,
): { of: string; tone: Tone; text: string } {
  if (store !== 'ok') return { of: store, tone: toneOf(store), text: `Store: ${store}` };
  if (coverage === null) return { of: 'unknown', tone: 'warn', text: 'Coverage unknown' };
  if (coverage && coverage.openGaps > 0)
    return { of: 'gap', tone: 'bad', text: count(coverage.openGaps, 'coverage gap') };
  return { of: store, tone: 'ok', text: 'Store healthy' };
}

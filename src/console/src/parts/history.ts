import type { HistoryGap, Overview } from '../api/management';
import { moment } from './format';

/** One word for the history database: its released state says only whether it responds. */
export function historyState(database: Overview['database'] | undefined): string {
  if (database === undefined) return 'unknown';
  if (database.state !== 'ok') return database.state;
  if (database.complete === false) return 'incomplete';
  return database.redundant === false ? 'not-redundant' : 'ok';
}

/** Which period is missing, where it is, and why it is not copied. */
export function describeGap(gap: HistoryGap): string {
  if (gap.source === 'lost') return gap.problem ?? 'Part of it is lost.';
  const place =
    gap.source === 'database'
      ? `Database role ${gap.name}`
      : `${gap.source === 'file' ? 'SQLite file' : 'Journal'} of node ${gap.name}`;
  const period = `${gap.from ? ` from ${moment(gap.from)}` : ''}${gap.to ? ` until ${moment(gap.to)}` : ''}`;
  return `${place}${period}: ${gap.problem ?? 'being copied.'}`;
}

import type { JobInfo } from '../api/jobs';
import type { Overview } from '../api/management';
import type { Tone } from './tone';

/** A node of the first release sends only the state. */
export const statusOf = (job: Pick<JobInfo, 'state' | 'status'>): string => job.status ?? job.state;

/** The overview's tile for jobs. It is green only if no job has a problem. */
export function summarizeJobs(counts: Overview['jobs']): { tone: Tone; value: string; text: string } {
  const { running = 0, failed24h = 0, retrying = 0, blocked = 0, incomplete = 0, paused = 0 } = counts;
  const parts: [number, string][] = [
    [failed24h, 'failed'],
    [retrying, 'retrying'],
    [blocked, 'blocked'],
    [incomplete, 'incomplete'],
    [paused, 'paused'],
  ];
  const text = parts.filter(([many]) => many > 0).map(([many, what]) => `${many} ${what}`);
  const [first, ...others] = text;
  if (first && failed24h + retrying + blocked + incomplete > 0)
    return { tone: 'warn', value: first, text: [...others, `${running} running`].join(', ') };
  return {
    tone: 'ok',
    value: `${running} running`,
    text: text.join(', ') || 'No unresolved failure from the last 24 h.',
  };
}

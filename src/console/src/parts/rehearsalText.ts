import type { RehearsalAnswer } from '../../generated/api';
import { milliseconds } from './format';

/** Says what a rehearsal tested, and what it found. */
export function rehearsalText(answer: RehearsalAnswer): string {
  const time = milliseconds(answer.startMs);
  const verdicts: Record<string, string> = {
    differs: 'its services differ from the other nodes',
    'not-tested': 'not tested, because the main resource was not started',
    'partly-tested': `rehearsal passed in ${time}, with some resources skipped`,
  };
  const verdict = verdicts[answer.verdict ?? ''] ?? `rehearsal ${answer.passed ? 'passed' : 'failed'} in ${time}`;
  return [
    `${answer.node}: ${verdict}.`,
    ...(answer.frozenMs ? [`Writes were blocked for ${milliseconds(answer.frozenMs)}.`] : []),
    ...(answer.notes ?? []),
    ...answer.resources.filter((item) => item.reason).map((item) => `${item.name}: ${item.reason}`),
  ].join(' ');
}

export type Tone = 'ok' | 'warn' | 'bad' | 'busy' | 'calm';

const tones: Record<Tone, string[]> = {
  ok: ['online', 'up', 'ok', 'met', 'completed', 'complete', 'passed', 'good', 'proven', 'protected', 'attachedhere', 'working', 'healthy', 'closed', 'active', 'redundant', 'delivered', 'approved', 'done', 'ready', 'yes', 'scheduled', 'reachable'],
  warn: ['degraded', 'partial', 'waiting', 'paused', 'missed', 'joining', 'warning', 'draining', 'closing', 'maintenance', 'acknowledged', 'stale', 'old', 'quarantine', 'read-only', 'merged', 'pending', 'behind', 'incomplete', 'not-redundant', 'retrying', 'suspended'],
  bad: ['failed', 'down', 'broken', 'no-quorum', 'critical', 'problem', 'open', 'error', 'unreachable', 'evicted',
    'overdue', 'damaged', 'refused', 'away', 'disabled', 'corrupt', 'no', 'lost', 'blocked', 'frozen',
    'unresponsive', 'crashed'],
  busy: ['running', 'starting', 'stopping', 'resuming', 'releasing', 'moving', 'onlineelsewhere', 'migrating', 'catching-up', 'queued'],
  calm: ['offline', 'skipped', 'unknown', 'info', 'none', 'released', 'stopped', 'notProven', 'idle', 'cancelled'],
};

/** How a state looks. What is not known is calm: colour never says more than the word. */
export function toneOf(state: string | null | undefined): Tone {
  const word = (state ?? '').toLowerCase();
  return (Object.keys(tones) as Tone[]).find(tone => tones[tone].includes(word)) ?? 'calm';
}

import type { SyncInfo } from '../../api/syncs';
import { Act } from '../Act';

export const touches = ['/syncs', '/alerts', '/overview'];

/** Run, pause and resume. */
export function SyncActions({ sync: { name, isPaused, schedule }, size }: { sync: SyncInfo; size?: 'compact-xs' }) {
  const shared = { params: { sync: name }, touches, size };
  const run = schedule === 'monitor' ? 'Rescan' : 'Run now';
  return isPaused ? (
    <Act needs="POST /syncs/{sync}/resume" label={`Resume ${name}`} {...shared}>
      Resume
    </Act>
  ) : (
    <>
      <Act needs="POST /syncs/{sync}/run" label={`${run}: ${name}`} {...shared}>
        {run}
      </Act>
      <Act needs="POST /syncs/{sync}/pause" label={`Pause ${name}`} body={{ reason: null }} {...shared}>
        Pause
      </Act>
    </>
  );
}

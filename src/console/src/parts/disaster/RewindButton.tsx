import { Button } from '@mantine/core';
import { useCan } from '../../api/features';
import { useList } from '../../api/hooks';
import { go } from '../router';

/** Opens the recovery wizard for a role whose database is backed up, but not replicated. */
export function RewindButton({ role }: { role: string }) {
  const can = useCan();
  const jobs = useList(can('POST /disaster-recovery/start') && can('GET /jobs') ? '/jobs' : null);
  if (!jobs.items.some((job) => job.kind === 'database' && job.with === role)) return null;
  const query = new URLSearchParams({ scenario: 'database', database: role });
  return (
    <Button variant="default" onClick={() => go(`/disaster-recovery?${query.toString()}`)}>
      Rewind database…
    </Button>
  );
}

import { Button } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { CreateDiskDialog } from '../parts/disk/CreateDiskDialog';
import { DiskPanel } from '../parts/disk/DiskPanel';
import { PlusIcon } from '../parts/icons';
import { PageFrame } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';

export function ReplicatedDisks() {
  const can = useCan();
  const [creating, setCreating] = useState(false);
  const { data, error } = useGet('/disks', {}, 2_000);
  return (
    <PageFrame
      title="Replicated disks"
      lead="Local disks that DRBD mirrors between two nodes. A replica is not a backup."
      actions={
        can('POST /disks') && (
          <Button leftSection={<PlusIcon size={14} />} onClick={() => setCreating(true)}>
            New disk
          </Button>
        )
      }
    >
      <ProblemNote error={error} />
      {data?.disks.length === 0 && <div className="panel empty">No replicated disks yet.</div>}
      {data?.disks.map((disk) => (
        <DiskPanel key={disk.name} disk={disk} />
      ))}
      {creating && <CreateDiskDialog onClose={() => setCreating(false)} />}
    </PageFrame>
  );
}

import { Button } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { PlusIcon } from '../parts/icons';
import { PageFrame } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';
import { CreateVolumeDialog } from '../parts/volume/CreateVolumeDialog';
import { VolumePanel } from '../parts/volume/VolumePanel';

export function SharedVolumes() {
  const can = useCan();
  const [creating, setCreating] = useState(false);
  const { data, error } = useGet('/shared-volumes', {}, 2_000);
  return (
    <PageFrame
      title="Shared volumes"
      lead="Disks that every member can read and write at the same path."
      actions={
        can('POST /shared-volumes') && (
          <Button leftSection={<PlusIcon size={14} />} onClick={() => setCreating(true)}>
            New volume
          </Button>
        )
      }
    >
      <ProblemNote error={error} />
      {data?.volumes.length === 0 && <div className="panel empty">No cluster shared volumes yet.</div>}
      {data?.volumes.map((volume) => (
        <VolumePanel key={volume.name} volume={volume} />
      ))}
      {creating && <CreateVolumeDialog onClose={() => setCreating(false)} />}
    </PageFrame>
  );
}

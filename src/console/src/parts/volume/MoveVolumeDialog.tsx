import { Radio, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { useChange, useGet } from '../../api/hooks';
import { touches, type ClusterVolume } from '../../api/volumes';
import { ConfirmDialog } from '../ConfirmDialog';
import { ProblemNote } from '../ProblemNote';
import { told } from '../told';

export function MoveVolumeDialog({ volume, onClose }: { volume: ClusterVolume; onClose: () => void }) {
  const params = { role: volume.name };
  const explain = useGet('/roles/{role}/explain', params);
  const move = useChange('POST /roles/{role}/move', touches);
  const [to, setTo] = useState('');
  const others = (explain.data?.candidates ?? []).filter((one) => one.node !== volume.attachedNode);
  const confirm = async () => told(await move.mutateAsync({ params, body: { to: to || null } }), 'Move requested.');
  return (
    <ConfirmDialog title={`Move ${volume.name}`} verb="Move" onConfirm={confirm} onClose={onClose}>
      <ProblemNote error={explain.error} />
      <Radio.Group label="Attach the disk to" value={to} onChange={setTo}>
        <Stack gap={8} mt={6}>
          <Radio value="" label="Best available node" />
          {others.map((one) => (
            <Radio key={one.node} value={one.node} label={one.node} description={one.reason} disabled={!one.eligible} />
          ))}
        </Stack>
      </Radio.Group>
      <Text size="sm">I/O pauses during the move. Dependent roles keep running, with their open files and locks.</Text>
    </ConfirmDialog>
  );
}

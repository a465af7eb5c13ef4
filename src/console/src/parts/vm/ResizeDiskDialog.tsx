import { NumberInput, Text } from '@mantine/core';
import { useState } from 'react';
import type { VmDisk } from '../../../generated/api';
import { useChange } from '../../api/hooks';
import { ConfirmDialog } from '../ConfirmDialog';
import { bytes } from '../format';
import { told } from '../told';

const gibibyte = 2 ** 30;

export function ResizeDiskDialog({ role, disk, onClose }: { role: string; disk: VmDisk; onClose: () => void }) {
  const resize = useChange('POST /roles/{role}/vm/resize', ['/roles']);
  const [size, setSize] = useState<number | string>(Math.floor(disk.sizeBytes / gibibyte) + 1);
  const body = { disk: disk.path, sizeBytes: Number(size) * gibibyte };
  const confirm = async () => told(await resize.mutateAsync({ params: { role }, body }), 'Disk resized.');
  return (
    <ConfirmDialog title={`Resize ${disk.path}`} verb="Resize" onConfirm={confirm} onClose={onClose}>
      <NumberInput label="New size (GiB)" value={size} onChange={setSize} allowDecimal={false} allowNegative={false} />
      <Text size="sm">The disk has {bytes(disk.sizeBytes)}. The guest keeps running. A disk cannot shrink again.</Text>
    </ConfirmDialog>
  );
}

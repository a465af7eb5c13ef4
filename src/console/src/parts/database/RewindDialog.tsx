import { Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../../api/acts';
import { touches } from '../../api/databases';
import { useChange } from '../../api/hooks';
import { ConfirmDialog } from '../ConfirmDialog';
import { told } from '../told';

export const rewinds = 'POST /replicated-databases/{role}/rewind';

export function RewindDialog({ role, onClose }: { role: string; onClose: () => void }) {
  const [time, setTime] = useState('');
  const secondPerson = useSecondPerson()(rewinds);
  const rewind = useChange(rewinds, touches);
  const begin = async (reason: string) => {
    const body = { targetTime: new Date(time).toISOString() };
    told(await rewind.mutateAsync({ params: { role }, body, reason }), 'The rewind has begun.');
  };
  return (
    <ConfirmDialog
      title={`Rewind ${role} to an earlier time`}
      verb="Rewind"
      typed={role}
      secondPerson={secondPerson}
      onConfirm={begin}
      onClose={onClose}
    >
      <Text size="sm">
        The database continues without any later commit. Its WAL is backed up first, and the primary keeps the present
        data directory. Clients are disconnected when the restore is complete, and the standbys are cloned again.
      </Text>
      <TextInput
        label="Target time"
        description={`In the time zone ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`}
        type="datetime-local"
        step={1}
        required
        value={time}
        onChange={(event) => setTime(event.currentTarget.value)}
      />
    </ConfirmDialog>
  );
}

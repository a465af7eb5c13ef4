import { Checkbox, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../../api/acts';
import { touches } from '../../api/databases';
import { useChange } from '../../api/hooks';
import { ConfirmDialog } from '../ConfirmDialog';
import { told } from '../told';

export const upgrades = 'POST /replicated-databases/{role}/upgrade';

export function UpgradeDialog({ role, onClose }: { role: string; onClose: () => void }) {
  const [bin, setBin] = useState('');
  const [dryRun, setDryRun] = useState(true);
  const secondPerson = useSecondPerson()(upgrades);
  const upgrade = useChange(upgrades, touches);
  const begin = async (reason: string) => {
    const answer = await upgrade.mutateAsync({ params: { role }, body: { bin: bin.trim(), dryRun }, reason });
    told(answer, 'The check has begun. The status shows its outcome.');
  };
  return (
    <ConfirmDialog
      title={`Upgrade ${role} to a new major version`}
      verb={dryRun ? 'Check' : 'Upgrade'}
      secondPerson={secondPerson}
      onConfirm={begin}
      onClose={onClose}
    >
      <Text size="sm">
        If the checks pass, the database is unavailable while its data is copied. The standbys are then cloned again.
        Each member keeps its old copy.
      </Text>
      <TextInput
        label="Directory of the new version's programs"
        description="It must exist on every member."
        placeholder="/usr/lib/postgresql/17/bin"
        required
        value={bin}
        onChange={(event) => setBin(event.currentTarget.value)}
      />
      <Checkbox label="Only check" checked={dryRun} onChange={(event) => setDryRun(event.currentTarget.checked)} />
    </ConfirmDialog>
  );
}

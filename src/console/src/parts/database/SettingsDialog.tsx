import { Textarea } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../../api/acts';
import { touches, type ReplicatedDatabase } from '../../api/databases';
import { useChange } from '../../api/hooks';
import { ConfirmDialog } from '../ConfirmDialog';
import { told } from '../told';
import { changesTo, formatParameters } from './settingsDraft';

export const updates = 'POST /replicated-databases/{role}/settings';

const editor = { rows: 7, spellCheck: false, classNames: { input: 'mono' } };

export function SettingsDialog({ database, onClose }: { database: ReplicatedDatabase; onClose: () => void }) {
  const [before] = useState(database);
  const [parameters, setParameters] = useState(formatParameters(before.parameters));
  const [pgHba, setPgHba] = useState(before.pgHba.join('\n'));
  const secondPerson = useSecondPerson()(updates);
  const update = useChange(updates, touches);
  const save = async (reason: string) => {
    const body = changesTo(before, parameters, pgHba);
    told(await update.mutateAsync({ params: { role: before.name }, body, reason }), 'Settings saved.');
  };
  return (
    <ConfirmDialog
      title={`Settings of ${before.name}`}
      verb="Save"
      secondPerson={secondPerson}
      onConfirm={save}
      onClose={onClose}
    >
      <Textarea
        {...editor}
        label="Parameters"
        description="One name = value per line, without comments. A parameter that needs a restart starts a rolling restart."
        value={parameters}
        onChange={(event) => setParameters(event.currentTarget.value)}
      />
      <Textarea
        {...editor}
        label="pg_hba.conf"
        description="Rules for clients. Holdfast adds the rules for its own accounts."
        value={pgHba}
        onChange={(event) => setPgHba(event.currentTarget.value)}
      />
    </ConfirmDialog>
  );
}

import { Button, Text } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../../api/acts';
import { useCan } from '../../api/features';
import { touches, type FleetMachine, type FleetSettings } from '../../api/fleet';
import { useChange } from '../../api/hooks';
import { Act } from '../Act';
import { ConfirmDialog } from '../ConfirmDialog';
import { bytes } from '../format';
import { go } from '../router';
import { told } from '../told';
import { EnrollDialog } from './EnrollDialog';
import { SettingsFields } from './SettingsFields';

export function MachineActions({ machine }: { machine: FleetMachine }) {
  const can = useCan();
  const [dialog, setDialog] = useState<'settings' | 'enroll' | null>(null);
  const { name, state } = machine;
  const target = { params: { name }, touches };
  const close = () => setDialog(null);
  return (
    <>
      {(state === 'active' || state === 'silent') && (
        <Act needs="POST /fleet/machines/{name}/run" {...target}>
          Back up now
        </Act>
      )}
      {can('PUT /fleet/machines/{name}') && (
        <Button variant="default" onClick={() => setDialog('settings')}>
          Labels and quota
        </Button>
      )}
      {can('POST /fleet/enrollments') && (
        <Button variant="default" onClick={() => setDialog('enroll')}>
          Enroll again
        </Button>
      )}
      {state === 'revoked' ? (
        <Act
          key="delete"
          needs="DELETE /fleet/machines/{name}"
          {...target}
          then={() => go('/fleet')}
          confirm={{
            title: `Delete ${name}`,
            verb: 'Delete',
            typed: name,
            children: (
              <Text size="sm">
                This deletes the machine and all its backups on the fleet server ({bytes(machine.vaultBytes)}). It
                cannot be undone.
              </Text>
            ),
          }}
        >
          Delete
        </Act>
      ) : (
        <Act
          key="revoke"
          needs="POST /fleet/machines/{name}/revoke"
          {...target}
          confirm={{
            title: `Revoke ${name}`,
            verb: 'Revoke',
            danger: true,
            children: (
              <Text size="sm">
                The machine loses its access at once, and is no longer backed up. Its backups are kept.
              </Text>
            ),
          }}
        >
          Revoke
        </Act>
      )}
      {dialog === 'settings' && <SettingsDialog machine={machine} onClose={close} />}
      {dialog === 'enroll' && <EnrollDialog replaces={machine} onClose={close} />}
    </>
  );
}

function SettingsDialog({ machine: { name, settings }, onClose }: { machine: FleetMachine; onClose: () => void }) {
  const [body, setBody] = useState<FleetSettings>(settings);
  const save = useChange('PUT /fleet/machines/{name}', touches);
  const secondPerson = useSecondPerson()('PUT /fleet/machines/{name}');
  const submit = async (reason: string) => told(await save.mutateAsync({ params: { name }, body, reason }), 'Saved.');
  return (
    <ConfirmDialog
      title={`Labels and quota of ${name}`}
      verb="Save"
      secondPerson={secondPerson}
      onConfirm={submit}
      onClose={onClose}
    >
      <SettingsFields value={body} onChange={setBody} />
    </ConfirmDialog>
  );
}

import { Button, Text } from '@mantine/core';
import { useState } from 'react';
import { touches, type ReplicatedDatabase } from '../../api/databases';
import { useCan } from '../../api/features';
import { Act } from '../Act';
import { MoveDialog } from '../MoveDialog';
import { useCluster } from '../useCluster';
import { CredentialsDialog } from './CredentialsDialog';
import { RewindDialog, rewinds } from './RewindDialog';
import { SettingsDialog, updates } from './SettingsDialog';
import { UpgradeDialog, upgrades } from './UpgradeDialog';

export function DatabaseActions({ database }: { database: ReplicatedDatabase }) {
  const can = useCan();
  const role = useCluster().data?.roles.find((one) => one.name === database.name);
  const [dialog, setDialog] = useState<'move' | 'settings' | 'credentials' | 'upgrade' | 'rewind' | null>(null);
  const close = () => setDialog(null);
  return (
    <>
      {role && database.primary && can('POST /roles/{role}/move') && (
        <Button onClick={() => setDialog('move')}>Switch over…</Button>
      )}
      {database.health !== 'stopped' && (
        <Act
          needs="POST /replicated-databases/{role}/restart"
          params={{ role: database.name }}
          touches={touches}
          confirm={{
            title: `Restart the members of ${database.name}?`,
            verb: 'Restart',
            children: (
              <Text size="sm">The members restart one at a time. Each restart disconnects that member's clients.</Text>
            ),
          }}
        >
          Rolling restart…
        </Act>
      )}
      {can(updates) && (
        <Button variant="default" onClick={() => setDialog('settings')}>
          Edit settings…
        </Button>
      )}
      {can('GET /replicated-databases/{role}/credentials') && (
        <Button variant="default" onClick={() => setDialog('credentials')}>
          Show credentials
        </Button>
      )}
      {database.primary && can(upgrades) && (
        <Button variant="default" onClick={() => setDialog('upgrade')}>
          Upgrade…
        </Button>
      )}
      {database.primary && can(rewinds) && (
        <Button variant="default" onClick={() => setDialog('rewind')}>
          Rewind…
        </Button>
      )}
      {database.health === 'stopped' && !!database.rollbackVersion && (
        <Act
          needs="POST /replicated-databases/{role}/upgrade/rollback"
          params={{ role: database.name }}
          touches={touches}
          confirm={{
            title: `Roll ${database.name} back to PostgreSQL ${database.rollbackVersion}?`,
            verb: 'Roll back',
            typed: database.name,
            danger: true,
            children: <Text size="sm">It returns to its state before the upgrade, without any later commit.</Text>,
          }}
        >
          Roll back upgrade…
        </Act>
      )}
      {dialog === 'upgrade' && <UpgradeDialog role={database.name} onClose={close} />}
      {dialog === 'rewind' && <RewindDialog role={database.name} onClose={close} />}
      {dialog === 'move' && role && <MoveDialog role={role} onClose={close} />}
      {dialog === 'settings' && <SettingsDialog database={database} onClose={close} />}
      {dialog === 'credentials' && <CredentialsDialog role={database.name} onClose={close} />}
    </>
  );
}

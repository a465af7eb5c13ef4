import { Alert, Group, Text } from '@mantine/core';
import { touches, type FleetServerInfo } from '../../api/fleet';
import { Act } from '../Act';

export function RecoveryNotes({ server }: { server: FleetServerInfo }) {
  return (
    <>
      {server.recordsCopyError && (
        <Alert color="red" variant="outline" style={{ overflowWrap: 'anywhere' }}>
          The records of the fleet server were not copied off site: {server.recordsCopyError}
        </Alert>
      )}
      {server.retentionPausedSince && (
        <Alert variant="outline">
          <Group justify="space-between">
            <Text size="sm">Retention is paused after a recovery, so no snapshot expires.</Text>
            <Act
              needs="POST /fleet/recovery/complete"
              touches={touches}
              confirm={{
                title: 'Complete the recovery',
                verb: 'Resume retention',
                children: <Text size="sm">Expired snapshots are deleted again, on the server and off site.</Text>,
              }}
            >
              Complete the recovery
            </Act>
          </Group>
        </Alert>
      )}
    </>
  );
}

import { Button, Group, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { path } from '../../api/client';
import { useCan } from '../../api/features';
import { touches, type ClusterVolume } from '../../api/volumes';
import { Act } from '../Act';
import { State } from '../Badge';
import { NodeLink } from '../ConsoleLink';
import { DataTable } from '../DataTable';
import { Panel } from '../Panel';
import { Link } from '../router';
import { MoveVolumeDialog } from './MoveVolumeDialog';
import { VolumeMaintenanceDialog } from './VolumeMaintenanceDialog';

export function VolumePanel({ volume }: { volume: ClusterVolume }) {
  const rolesOn = (node: string) => volume.dependents.filter((one) => one.nodes.includes(node)).map((one) => one.role);
  const stopped = volume.dependents.filter((one) => one.nodes.length === 0).map((one) => one.role);
  return (
    <Panel title={volume.name} flush>
      <Stack gap="xs" p="sm">
        <Group justify="space-between" gap="xs">
          <Group gap="xs">
            <State of={volume.state} tone={volume.state === 'unavailable' ? 'bad' : undefined} />
            <Text size="sm">
              <span className="mono">{volume.device}</span> on <span className="mono">{volume.path}</span> · backup name{' '}
              <span className="mono">{volume.id}</span> · <Link to={path`/roles/${volume.name}`}>Show role</Link>
            </Text>
          </Group>
          <VolumeActions volume={volume} />
        </Group>
        {volume.problems.map((problem) => (
          <Text key={problem} size="sm" c="var(--bad)">
            {problem}
          </Text>
        ))}
        {stopped.length > 0 && <Text size="sm">Dependent roles that are not running: {stopped.join(', ')}</Text>}
      </Stack>
      <DataTable
        label={`Mounts of ${volume.name}`}
        rows={volume.mounts}
        rowKey={(row) => row.node}
        empty="No members."
        columns={[
          { title: 'Node', cell: (row) => <NodeLink name={row.node} />, look: 'tight' },
          {
            title: 'Status',
            cell: (row) => <State of={row.state} tone={row.state === 'attached' ? 'ok' : undefined} />,
            look: 'tight',
          },
          { title: 'Dependent roles', cell: (row) => rolesOn(row.node).join(', ') || '–' },
          { title: 'Reason', cell: (row) => row.reason || '–', look: 'wide' },
        ]}
      />
    </Panel>
  );
}

function VolumeActions({ volume }: { volume: ClusterVolume }) {
  const can = useCan();
  const [dialog, setDialog] = useState<'move' | 'maintenance' | null>(null);
  const close = () => setDialog(null);
  const isActive = volume.attachedNode !== null && !volume.inMaintenance;
  return (
    <Group gap="xs">
      {isActive && can('POST /roles/{role}/move') && (
        <Button variant="default" aria-label={`Move ${volume.name}`} onClick={() => setDialog('move')}>
          Move…
        </Button>
      )}
      {isActive && can('POST /shared-volumes/{role}/maintenance') && (
        <Button
          variant="default"
          aria-label={`Start maintenance of ${volume.name}`}
          onClick={() => setDialog('maintenance')}
        >
          Start maintenance…
        </Button>
      )}
      {volume.inMaintenance && (
        <Act
          needs="DELETE /shared-volumes/{role}/maintenance"
          params={{ role: volume.name }}
          touches={touches}
          label={`End maintenance of ${volume.name}`}
        >
          End maintenance
        </Act>
      )}
      {dialog === 'move' && <MoveVolumeDialog volume={volume} onClose={close} />}
      {dialog === 'maintenance' && <VolumeMaintenanceDialog role={volume.name} onClose={close} />}
    </Group>
  );
}

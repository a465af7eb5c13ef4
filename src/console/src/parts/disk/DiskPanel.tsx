import { Group, Stack, Text } from '@mantine/core';
import { path } from '../../api/client';
import { diskTones, touches, type DiskActivity, type ReplicatedDisk } from '../../api/disks';
import { Act } from '../Act';
import { State } from '../Badge';
import { NodeLink } from '../ConsoleLink';
import { DataTable } from '../DataTable';
import { bytes } from '../format';
import { Panel } from '../Panel';
import { Link } from '../router';
import { When } from '../When';
import { CopyActions } from './CopyActions';
import { ResyncActions } from './ResyncActions';

const copyTones = { current: 'ok', unconfirmed: 'warn', outdated: 'warn', failed: 'bad' } as const;
const links = {
  standAlone: 'disconnected',
  connecting: 'connecting',
  connected: 'connected',
  verifying: 'verifying',
  syncSource: 'resync source',
  syncTarget: 'resync target',
};

function describe({ isPrimary, link, percent, isSuspended }: DiskActivity) {
  const progress = typeof percent === 'number' ? ` (${Math.floor(percent)}%)` : '';
  return `${isPrimary ? 'Primary' : 'Secondary'}, ${links[link]}${progress}${isSuspended ? ', I/O frozen' : ''}`;
}

export function DiskPanel({ disk }: { disk: ReplicatedDisk }) {
  return (
    <Panel title={disk.name} flush>
      <Stack gap="xs" p="sm">
        <Group justify="space-between" gap="xs">
          <Group gap="xs">
            <State of={disk.health} tone={diskTones[disk.health]} />
            <Text size="sm">
              <span className="mono">{disk.device}</span> ·{' '}
              {disk.role ? <Link to={path`/roles/${disk.role}`}>Role {disk.role}</Link> : 'not in use'} · last verified{' '}
              {disk.verifiedAt ? <When at={disk.verifiedAt} /> : 'never'}
            </Text>
          </Group>
          <DiskActions disk={disk} />
        </Group>
        {disk.problems.map((problem) => (
          <Text key={problem} size="sm" c="var(--bad)">
            {problem}
          </Text>
        ))}
      </Stack>
      <DataTable
        label={`Copies of ${disk.name}`}
        rows={disk.copies}
        rowKey={(row) => row.node}
        empty="No copies."
        columns={[
          { title: 'Node', cell: (row) => <NodeLink name={row.node} />, look: 'tight' },
          { title: 'Copy', cell: (row) => <State of={row.state} tone={copyTones[row.state]} />, look: 'tight' },
          { title: 'Device', cell: (row) => <span className="mono">{row.device}</span> },
          { title: 'Size', cell: (row) => bytes(row.activity?.bytes), look: 'tight' },
          { title: 'DRBD', cell: (row) => (row.activity ? describe(row.activity) : '–'), look: 'wide' },
          { title: 'Actions', cell: (row) => <CopyActions disk={disk} copy={row} />, look: 'tight' },
        ]}
      />
    </Panel>
  );
}

function DiskActions({ disk }: { disk: ReplicatedDisk }) {
  const { name, owner, role } = disk;
  const common = { params: { disk: name }, touches };
  return (
    <Group gap="xs">
      <Act needs="POST /disks/{disk}/verify" {...common} label={`Verify ${name}`}>
        Verify
      </Act>
      <ResyncActions disk={disk} />
      {owner && (
        <Act
          needs="POST /disks/{disk}/grow"
          {...common}
          label={`Grow ${name}`}
          confirm={{ title: `Grow ${name}`, verb: 'Grow', children: 'Enlarge the devices on both nodes first.' }}
        >
          Grow…
        </Act>
      )}
      {!role && (
        <Act
          needs="DELETE /disks/{disk}"
          {...common}
          label={`Delete ${name}`}
          confirm={{
            title: `Delete ${name}`,
            verb: 'Delete',
            typed: name,
            danger: true,
            children: 'Replication stops. The devices keep their data.',
          }}
        >
          Delete…
        </Act>
      )}
    </Group>
  );
}

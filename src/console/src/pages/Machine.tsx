import { Stack, Text } from '@mantine/core';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import type { SharedVolumeRow, VolumeDisk, VolumeRow } from '../api/inventory';
import { State } from '../parts/Badge';
import { NodeLink } from '../parts/ConsoleLink';
import { DataTable } from '../parts/DataTable';
import { Details } from '../parts/Details';
import { bytes, moment } from '../parts/format';
import { usageOf } from '../parts/nodeText';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { sorted } from '../parts/rows';
import { SnapshotTable } from '../parts/SnapshotTable';
import { When } from '../parts/When';

/** One machine: its volumes, the shared volumes it sees, its snapshots. */
export function Machine({ machine: name }: { machine: string }) {
  const can = useCan();
  const { data, error } = useGet('/machines/{name}', { name }, 5_000); // No event announces a new inventory.
  const trail = [{ to: '/machines', text: 'Machines' }];
  if (!data) return <PageFrame title={name} trail={trail}><ProblemNote error={error} /></PageFrame>;
  const lead = [data.kind, data.address, data.inventoryAt ? `inventory updated ${moment(data.inventoryAt)}` : null].filter(Boolean).join(' · ');
  return (
    <PageFrame title={name} trail={trail} badge={<State of={data.state} />} lead={lead}>
      {data.problem && <Text size="sm" c="var(--bad)">{data.problem}</Text>}
      <Panel title="Volumes" flush><Volumes of={(data.volumes ?? []) as VolumeRow[]} /></Panel>
      <Panel title="Shared volumes" flush><SharedVolumes of={(data.sharedVolumes ?? []) as SharedVolumeRow[]} /></Panel>
      {can('GET /snapshots') && <Panel title="Snapshots" flush><SnapshotTable query={{ node: name }} /></Panel>}
    </PageFrame>
  );
}

const yes = (value: boolean) => (value ? 'Yes' : 'No');
const disk = (of: VolumeDisk) => `${of.name}${of.id ? ` (${of.id})` : ''}, offset ${bytes(of.offsetBytes)}${of.partition ? `, partition ${of.partition}` : ''}`;

function Volumes({ of }: { of: VolumeRow[] }) {
  return (
    <DataTable label="Volumes" rows={sorted(of, row => row.mounts[0]?.path, false)} rowKey={row => row.device} empty="No volumes reported." columns={[
      { title: 'Mount point', cell: row => row.mounts.map(mount => `${mount.path}${mount.readOnly ? ' (read only)' : ''}`).join(', ') || 'not mounted' },
      { title: 'Device', cell: row => <span className="mono">{row.device}</span> },
      { title: 'Label', cell: row => row.label ?? '–', look: 'narrow' },
      { title: 'File system', cell: row => row.fileSystem, look: 'tight' },
      { title: 'Used', cell: row => <Usage used={row.usedBytes} total={row.totalBytes} />, look: 'tight' },
      { title: 'Free', cell: row => bytes(row.freeBytes), look: 'right' },
      { title: 'Read only', cell: row => yes(row.protected), look: 'tight' },
      { title: '', cell: row => (
        <Details label={`Volume ${row.device}`} facts={[
          ['Device', row.device], ['GUID', row.guid], ['Partition GUID', row.partitionGuid], ['Bootable', yes(row.bootable)], ['Encrypted', yes(row.encrypted)], ['Read only', yes(row.protected)],
          ['Compressed', yes(row.compressed)], ['Total', bytes(row.totalBytes)], ['Used', bytes(row.usedBytes)], ['Free', bytes(row.freeBytes)], ['Disks', row.disks.map(disk).join('; ')],
          ['Shared volume', row.sharedVolumeId ?? 'no'], ['Mounts', row.mounts.map(mount => `${mount.path} (from ${mount.root})`).join('; ')],
        ]} />
      ) },
    ]} />
  );
}

function SharedVolumes({ of }: { of: SharedVolumeRow[] }) {
  return (
    <Stack gap={0}>
      <DataTable label="Shared volumes" rows={of} rowKey={row => row.facts.id} empty="No shared volumes." columns={[
        { title: 'Volume', cell: row => row.facts.name },
        { title: 'Status', cell: row => <State of={row.facts.status} />, look: 'tight' },
        { title: 'Attached to', cell: row => <NodeLink name={row.facts.owner} />, look: 'tight' },
        { title: 'Backup', cell: row => (row.facts.backupState ? <State of={row.facts.backupState} /> : '–'), look: 'tight' },
        { title: 'Last backup on this node', cell: row => <When at={row.facts.lastBackupHere} />, look: 'narrow' },
        { title: 'Last backup on any node', cell: row => <When at={row.facts.lastBackup} />, look: 'narrow' },
        { title: 'Fault', cell: row => row.facts.fault ?? 'none' },
        { title: '', cell: row => (
          <Details label={`Volume ${row.facts.name}`} facts={[
            ['Cluster', row.facts.cluster], ['Volume ID', row.facts.id], ['File system GUID', row.facts.fileSystemGuid], ['Device', row.device], ['Disk name', row.disk?.name], ['Disk ID', row.disk?.id],
            ['Offset in disk', row.disk ? bytes(row.disk.offsetBytes) : null], ['Partition', row.disk?.partition], ['Backed up on this node', row.backedUpHere === undefined ? null : yes(row.backedUpHere)],
            ['Last online', moment(row.facts.lastOnline)], ['Last attached', moment(row.facts.lastAttached)], ['Fault', row.facts.fault ?? 'none'], ['Backup state', row.facts.backupState],
          ]} />
        ) },
      ]} />
    </Stack>
  );
}

function Usage({ used, total }: { used: number | null | undefined; total: number }) {
  const { text, isFull } = usageOf(used, total);
  return <span className="num" style={isFull ? { color: 'var(--bad)' } : undefined}>{text}</span>;
}

import { Group, Text } from '@mantine/core';
import { useCan } from '../api/features';
import { usePaged, type Query } from '../api/hooks';
import { State } from './Badge';
import { BootResult } from './BootResult';
import { Consistency } from './Consistency';
import { OperationLink } from './ConsoleLink';
import { DataTable } from './DataTable';
import { Details } from './Details';
import { bytes, moment } from './format';
import { VaultUnreachable } from './PolicyStatus';
import { snapshotLink } from './restore/links';
import { Link } from './router';
import { SnapshotActions } from './SnapshotActions';
import { When } from './When';

const pageSize = 30;

/** Points in time that can be gone back to. */
export function SnapshotTable({ query }: { query: Query<'/snapshots'> }) {
  const can = useCan();
  const snapshots = usePaged('/snapshots', row => `${row.vault}/${row.id}`, query, pageSize);
  return (
    <DataTable label="Snapshots" rows={snapshots.items} error={snapshots.error} pending={snapshots.pending} more={snapshots.more} loadingMore={snapshots.loadingMore} rowKey={row => `${row.vault}/${row.id}`} empty="No snapshots." columns={[
      { title: 'Status', cell: row => <Group gap={4}>{row.vaultUnreachable && <VaultUnreachable />}{!(row.vaultUnreachable && row.status === 'complete') && <State of={row.status} />}</Group>, look: 'tight' },
      { title: 'Name', cell: row => <>{row.name || row.id.slice(0, 8)}<Text size="xs" c="dimmed">{row.paths.join(', ')}</Text></> },
      { title: 'Created', cell: row => <When at={row.taken} absolute />, look: 'tight' },
      { title: 'Type', cell: row => row.type, look: 'tight' },
      { title: 'Consistency', cell: row => <Consistency of={row.consistency} safetyCopy={row.safetyCopy} />, look: 'tight' },
      { title: 'Delta', cell: row => bytes(row.deltaBytes), look: 'right' },
      { title: 'Used', cell: row => bytes(row.usedBytes), look: 'right' },
      { title: 'Shared volumes', when: snapshots.items.some(row => row.sharedVolumes?.length), cell: row => row.sharedVolumes?.join(', ') || '–', look: 'narrow' },
      { title: 'Verification', cell: row => (row.proof ? <span title={moment(row.proof.at)}><State of={row.proof.state} /><Text size="xs" c="dimmed"><When at={row.proof.at} /></Text></span> : '–'), look: 'tight' },
      { title: '', cell: row => (
        <Group gap={6} justify="flex-end" miw={170}>
          {row.status !== 'forgotten' && can('POST /restores') && can('GET /snapshots/{id}/files') && <Link to={snapshotLink(row)} className="button-link" aria-label={`Restore from ${row.id.slice(0, 8)}`}>Restore</Link>}
          <SnapshotActions row={row} />
          <Details label={`Snapshot ${row.id.slice(0, 8)}`} facts={[
            ['ID', <span key="i" className="mono">{row.id}</span>], ['Vault', row.vault], ['Host', row.host], ['Node', row.node], ['Created', moment(row.taken, true)], ['Paths', row.paths.join(', ')], ['Tags', row.tags?.join(', ')],
            ['Type', row.type], ['Consistency', row.consistency], ['Delta', bytes(row.deltaBytes)], ['Used', bytes(row.usedBytes)], ['Run', row.operation ? <OperationLink key="o" id={row.operation}>Show</OperationLink> : null],
          ]}>{row.proof?.bootRun && <BootResult run={row.proof.bootRun} />}</Details>
        </Group>
      ) },
    ]} />
  );
}

import { Alert, Group, Text } from '@mantine/core';
import { path } from '../api/client';
import { useGet } from '../api/hooks';
import type { UnmanagedHistory } from '../api/policies';
import { DataTable, type Column } from '../parts/DataTable';
import { DialogButton } from '../parts/DialogButton';
import { bytes, moment } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { AdoptDialog } from '../parts/retention/AdoptDialog';
import { ExpireDialog } from '../parts/retention/ExpireDialog';
import { isAdoptable, makerOf, subjectOf } from '../parts/retention/retentionText';
import { Link } from '../parts/router';

const lead =
  'No retention rule applies to these snapshots, so they never expire. Adopt them into a policy, or expire them. ' +
  'The size is what they added to the vault; later snapshots may share that data.';
const choices = [{ name: 'vault', label: 'Vault', of: (row: UnmanagedHistory) => row.vault }];
const columns: Column<UnmanagedHistory>[] = [
  {
    title: 'Data',
    look: 'wide',
    sort: subjectOf,
    cell: (row) => (
      <>
        <bdi>{subjectOf(row)}</bdi>
        <Text size="xs" c="dimmed">
          <span className="mono">{row.id}</span>, made by {makerOf(row)}
          {row.held > 0 && `, ${row.held} held or in use`}
        </Text>
      </>
    ),
  },
  { title: 'Vault', cell: (row) => <Link to={path`/vaults/${row.vault}`}>{row.vault}</Link>, look: 'tight' },
  { title: 'Snapshots', sort: (row) => row.snapshots, cell: (row) => row.snapshots, look: 'right' },
  { title: 'Size', sort: (row) => row.bytes, cell: (row) => bytes(row.bytes), look: 'right' },
  { title: 'Oldest', sort: (row) => row.oldest, cell: (row) => moment(row.oldest), look: 'tight' },
  { title: 'Newest', sort: (row) => row.newest, cell: (row) => moment(row.newest), look: 'tight' },
  { title: '', cell: (row) => <Actions history={row} /> },
];

/** The snapshots that no retention rule applies to, such as those of a deleted policy. */
export function UnmanagedSnapshots() {
  const { data, error, isPending } = useGet('/unmanaged-snapshots');
  const listed = data?.warnings.length ? ' that could be listed' : '';
  return (
    <PageFrame title="Unmanaged snapshots" lead={lead}>
      {data?.warnings.map((warning) => (
        <Alert key={warning} color="yellow" variant="outline">
          {warning}
        </Alert>
      ))}
      <div className="panel">
        <DataTable
          label="Unmanaged snapshots"
          initialRows={30}
          rows={data?.histories ?? []}
          rowKey={(row) => `${row.vault} ${row.id}`}
          find={(row) => `${subjectOf(row)} ${row.id} ${makerOf(row)}`}
          error={error}
          pending={isPending}
          empty={`Every snapshot of this cluster${listed} is under a retention rule.`}
          {...{ choices, columns }}
        />
      </div>
    </PageFrame>
  );
}

function Actions({ history }: { history: UnmanagedHistory }) {
  const name = `${subjectOf(history)} in vault ${history.vault}`;
  return (
    <Group gap={6} wrap="nowrap" justify="flex-end">
      {isAdoptable(history) && (
        <DialogButton
          size="compact-xs"
          needs="POST /policies/{name}/adopt"
          label={`Adopt ${name}`}
          dialog={(onClose) => <AdoptDialog history={history} onClose={onClose} />}
        >
          Adopt…
        </DialogButton>
      )}
      <DialogButton
        size="compact-xs"
        needs="POST /vaults/{name}/expire"
        label={`Expire ${name}`}
        dialog={(onClose) => <ExpireDialog history={history} onClose={onClose} />}
      >
        Expire…
      </DialogButton>
    </Group>
  );
}

import { Alert, Button, Text } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import { useCan } from '../api/features';
import type { FleetMachine } from '../api/fleet';
import { useGet } from '../api/hooks';
import { State } from '../parts/Badge';
import { DataTable, type Column } from '../parts/DataTable';
import { ActivityPanel } from '../parts/fleet/ActivityPanel';
import { EnrollDialog } from '../parts/fleet/EnrollDialog';
import { lastBackupOf, rpoOf, rpoTones, stateTones, versionOf } from '../parts/fleet/fleetText';
import { RecoveryNotes } from '../parts/fleet/RecoveryNotes';
import { ServerSetup } from '../parts/fleet/ServerSetup';
import { TokenPanel } from '../parts/fleet/TokenPanel';
import { bytes, some } from '../parts/format';
import { PlusIcon } from '../parts/icons';
import { PageFrame } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';
import { go, Link } from '../parts/router';
import { When } from '../parts/When';

// A machine that never made it is the oldest of all.
const timeOf = (at: string | null) => (at ? Date.parse(at) : 0);

const columns: Column<FleetMachine>[] = [
  {
    title: 'Machine',
    sort: (row) => row.name,
    cell: (row) => (
      <>
        <Link to={path`/fleet/${row.name}`}>{row.name}</Link>
        <Text size="xs" c="dimmed">
          {row.settings.labels?.join(', ')}
        </Text>
      </>
    ),
    look: 'narrow',
  },
  {
    title: 'State',
    sort: (row) => row.state,
    cell: (row) => <State of={row.state} tone={stateTones[row.state]} />,
    look: 'tight',
  },
  {
    title: 'Last backup',
    sort: (row) => timeOf(lastBackupOf(row)),
    cell: (row) => <When at={lastBackupOf(row)} />,
    look: 'tight',
  },
  {
    title: 'RPO',
    sort: rpoOf,
    cell: (row) => row.state !== 'revoked' && <State of={rpoOf(row)} tone={rpoTones[rpoOf(row)]} />,
    look: 'tight',
  },
  { title: 'Size', sort: (row) => row.vaultBytes, cell: (row) => bytes(row.vaultBytes), look: 'right' },
  {
    title: 'Version',
    sort: versionOf,
    cell: (row) => (
      <>
        <Text size="sm" truncate maw={180}>
          <bdi>{versionOf(row) || '–'}</bdi>
        </Text>
        <Text size="xs" c="dimmed" truncate maw={180}>
          {row.os}
        </Text>
      </>
    ),
    look: 'tight',
  },
  {
    title: 'Last contact',
    sort: (row) => timeOf(row.lastContact),
    cell: (row) => <When at={row.lastContact} />,
    look: 'tight',
  },
  {
    title: 'Errors',
    sort: (row) => row.errors[0],
    cell: (row) => (
      <Text size="sm" lineClamp={2}>
        <bdi>{row.errors.join(' ') || '–'}</bdi>
      </Text>
    ),
    look: 'wide',
  },
];

const choices = [
  { name: 'state', label: 'State', of: (row: FleetMachine) => row.state },
  { name: 'rpo', label: 'RPO', of: rpoOf },
];

const searchText = (row: FleetMachine) =>
  [
    row.name,
    row.hostname,
    row.os,
    versionOf(row),
    ...(row.settings.labels ?? []),
    ...row.jobs.map((job) => job.policy),
    ...row.errors,
  ].join(' ');

export function Fleet() {
  const can = useCan();
  const [adding, setAdding] = useState(false);
  const { data, error, isPending } = useGet('/fleet', {}, 5_000);
  const server = data?.server;
  return (
    <PageFrame
      title="Fleet"
      lead={
        server
          ? `Machines back up to ${server.url}, which has ${bytes(server.freeBytes)} free.`
          : 'Machines that are backed up without joining the cluster.'
      }
      actions={
        server && (
          <>
            {can('PUT /policies/{name}') && (
              <Button variant="default" onClick={() => go('/new-policy?fleet=*')}>
                New fleet policy
              </Button>
            )}
            {can('POST /fleet/enrollments') && (
              <Button leftSection={<PlusIcon size={14} />} onClick={() => setAdding(true)}>
                Add machine
              </Button>
            )}
          </>
        )
      }
    >
      {server && <RecoveryNotes server={server} />}
      {!!server?.awaitingAuthority?.length && (
        <Alert color="yellow" variant="outline">
          The CA is being replaced. This waits for {some(server.awaitingAuthority)}.
        </Alert>
      )}
      {/* The last list would look healthy while the server is down. */}
      {error ? (
        <ProblemNote error={error} />
      ) : data && !server ? (
        <ServerSetup />
      ) : (
        <div className="panel">
          <DataTable
            label="Fleet machines"
            columns={columns}
            rows={data?.machines ?? []}
            rowKey={(row) => row.name}
            find={searchText}
            choices={choices}
            pending={isPending}
            empty="No fleet machines yet."
          />
        </div>
      )}
      {server && !error && (
        <>
          <Activities />
          <TokenPanel />
        </>
      )}
      {adding && <EnrollDialog onClose={() => setAdding(false)} />}
    </PageFrame>
  );
}

function Activities() {
  const { data, error } = useGet('/fleet/activities', {}, 5_000);
  return error ? <ProblemNote error={error} /> : <ActivityPanel activities={data?.activities ?? []} />;
}

import { Alert, Group, Text } from '@mantine/core';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { touches, type FleetJobStatus, type FleetMachine as Machine, type FleetSnapshot } from '../api/fleet';
import { useGet } from '../api/hooks';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { DataTable, type Column } from '../parts/DataTable';
import { Facts } from '../parts/Facts';
import { ActivityPanel } from '../parts/fleet/ActivityPanel';
import { ClonePanel } from '../parts/fleet/ClonePanel';
import { rpoOf, rpoTones, stateTones, versionOf } from '../parts/fleet/fleetText';
import { MachineActions } from '../parts/fleet/MachineActions';
import { RunTable } from '../parts/fleet/RunTable';
import { VaultPanel } from '../parts/fleet/VaultPanel';
import { bytes, some } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { Link } from '../parts/router';
import { When } from '../parts/When';

const jobColumns: Column<FleetJobStatus>[] = [
  { title: 'Job', cell: (job) => job.job },
  { title: 'Policy', cell: (job) => <Link to={path`/policies/${job.policy}`}>{job.policy}</Link> },
  { title: 'Last backup', cell: (job) => <When at={job.lastBackup} />, look: 'tight' },
  {
    title: 'RPO',
    cell: (job) => <State of={rpoOf({ jobs: [job] })} tone={rpoTones[rpoOf({ jobs: [job] })]} />,
    look: 'tight',
  },
  { title: 'Next run', cell: (job) => <When at={job.nextDue} />, look: 'tight' },
];

export function FleetMachine({ name }: { name: string }) {
  const can = useCan();
  const { data, error } = useGet('/fleet/machines/{name}', { name }, 2_000);
  const machine = data?.machine;
  return (
    <PageFrame
      title={name}
      trail={[{ to: '/fleet', text: 'Fleet' }]}
      badge={machine && !error && <State of={machine.state} tone={stateTones[machine.state]} />}
      actions={machine && <MachineActions machine={machine} />}
    >
      <ProblemNote error={error} />
      {data && machine && (
        <>
          {machine.errors.map((text, i) => (
            <Alert key={i} color="red" variant="outline" style={{ overflowWrap: 'anywhere' }}>
              <bdi>{text}</bdi>
            </Alert>
          ))}
          <ClonePanel machine={name} clones={machine.clones ?? []} />
          <ActivityPanel activities={data.activities ?? []} />
          <Details of={machine} />
          {data.notes?.map((note) => (
            <Alert key={note} variant="outline" role="note" style={{ overflowWrap: 'anywhere' }}>
              {note}
            </Alert>
          ))}
          <Panel
            title="Jobs"
            flush
            actions={
              machine.jobs.length === 0 &&
              machine.state !== 'revoked' &&
              can('PUT /policies/{name}') && <Link to={path`/new-policy?fleet=${name}`}>Create a policy</Link>
            }
          >
            <DataTable
              label="Jobs"
              columns={jobColumns}
              rows={machine.jobs}
              rowKey={(job) => job.job}
              empty="No policy applies to this machine, so it is not backed up."
            />
          </Panel>
          {can('GET /fleet/machines/{name}/snapshots') && <Snapshots machine={name} />}
          {data.vault && <VaultPanel machine={machine} vault={data.vault} />}
          <Panel title="Runs" flush>
            <RunTable machine={name} runs={data.runs} />
          </Panel>
        </>
      )}
    </PageFrame>
  );
}

function Details({ of }: { of: Machine }) {
  const { labels, quotaBytes } = of.settings;
  return (
    <Panel title="Details">
      <Facts
        of={[
          ['Labels', labels?.join(', ')],
          ['Vault size', bytes(of.vaultBytes) + (quotaBytes ? ` of ${bytes(quotaBytes)}` : '')],
          ['Enrolled', <When key="enrolled" at={of.enrolled} absolute />],
          ['Last contact', <When key="contact" at={of.lastContact} />],
          ['Reported host name', of.hostname],
          ['Reported system', [of.os, versionOf(of)].filter(Boolean).join(', ')],
        ]}
      />
    </Panel>
  );
}

function Snapshots({ machine }: { machine: string }) {
  const canBrowse = useCan()('GET /fleet/machines/{name}/snapshots/{id}/files');
  const { data, error, isPending } = useGet('/fleet/machines/{name}/snapshots', { name: machine }, 10_000);
  return (
    <Panel title="Snapshots" flush>
      <DataTable<FleetSnapshot>
        label="Snapshots"
        rows={data?.snapshots ?? []}
        rowKey={(row) => row.id}
        error={error}
        pending={isPending}
        empty="No snapshots yet."
        columns={[
          { title: 'Arrived', cell: (row) => <When at={row.arrived} absolute />, look: 'tight' },
          { title: 'ID', cell: (row) => <span className="mono">{row.id.slice(0, 8)}</span>, look: 'tight' },
          { title: 'Job', cell: (row) => row.job ?? '–', look: 'tight' },
          {
            title: 'Result',
            cell: (row) => <State of={row.damaged ? 'damaged' : (row.state ?? 'unreported')} />,
            look: 'tight',
          },
          { title: 'Added', cell: (row) => bytes(row.addedBytes), look: 'right' },
          { title: 'Retention', cell: (row) => <Retention of={row} />, look: 'tight' },
          { title: 'Paths', cell: (row) => <bdi className="mono">{some(row.paths, 3)}</bdi>, look: 'wide' },
          {
            title: '',
            when: canBrowse,
            cell: (row) => (
              <Group gap="sm" wrap="nowrap">
                <Link to={path`/fleet/${machine}/snapshots/${row.id}`}>Browse</Link>
                <ForgetButton machine={machine} id={row.id} />
              </Group>
            ),
            look: 'tight',
          },
        ]}
      />
    </Panel>
  );
}

function Retention({ of }: { of: FleetSnapshot }) {
  if (!of.unmanaged) return <State of={of.expired ? 'expired' : 'kept'} plain />;
  return (
    <span title="It never expires, because its job is gone or unknown.">
      <State of="unmanaged" tone="warn" />
    </span>
  );
}

function ForgetButton({ machine, id }: { machine: string; id: string }) {
  const title = `Forget snapshot ${id.slice(0, 8)}`;
  return (
    <Act
      needs="DELETE /fleet/machines/{name}/snapshots/{id}"
      params={{ name: machine, id }}
      touches={touches}
      size="compact-xs"
      label={title}
      confirm={{
        title,
        verb: 'Forget',
        typed: id.slice(0, 8),
        children: <Text size="sm">This deletes the snapshot from the vault of {machine}. It cannot be undone.</Text>,
      }}
    >
      Forget
    </Act>
  );
}

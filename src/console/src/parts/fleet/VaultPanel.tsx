import { Text } from '@mantine/core';
import { touches, type FleetMachine, type FleetVaultStatus, type FleetVaultTask } from '../../api/fleet';
import { Act } from '../Act';
import { DataTable } from '../DataTable';
import { Facts } from '../Facts';
import { Panel } from '../Panel';
import { When } from '../When';

const tasks = [
  { name: 'check', title: 'Check', route: 'POST /fleet/machines/{name}/check' },
  { name: 'repair', title: 'Repair', route: 'POST /fleet/machines/{name}/repair' },
  { name: 'prune', title: 'Prune', route: 'POST /fleet/machines/{name}/prune' },
  { name: 'copy', title: 'Copy', route: 'POST /fleet/machines/{name}/copy' },
] as const;

function resultOf(task: FleetVaultTask | undefined) {
  if (task?.isPending) return 'Queued or running';
  if (!task?.ended) return '–';
  return task.error ? 'Failed' : 'Succeeded';
}

export function VaultPanel({ machine, vault }: { machine: FleetMachine; vault: FleetVaultStatus }) {
  const copies = new Map(machine.jobs.flatMap((job) => job.copies ?? []).map((copy) => [copy.location, copy]));
  const rows = tasks
    .filter((task) => task.name !== 'copy' || copies.size > 0)
    .map((task) => ({ ...task, state: vault.tasks.find((one) => one.name === task.name) }));
  const confirmPrune = {
    title: `Prune the vault of ${machine.name}`,
    verb: 'Prune',
    danger: true,
    children: <Text size="sm">This deletes the expired snapshots whose undo period is over.</Text>,
  };
  return (
    <>
      <Panel title="Vault maintenance" flush>
        <DataTable<(typeof rows)[number]>
          label="Vault maintenance"
          rows={rows}
          rowKey={(row) => row.name}
          empty="No tasks."
          columns={[
            { title: 'Task', cell: (row) => row.title },
            { title: 'Last run', cell: (row) => <When at={row.state?.ended ?? null} />, look: 'tight' },
            { title: 'Result', cell: (row) => resultOf(row.state), look: 'tight' },
            {
              title: '',
              cell: (row) => (
                <Act
                  needs={row.route}
                  params={{ name: machine.name }}
                  touches={touches}
                  size="compact-xs"
                  {...(row.name === 'prune' && { confirm: confirmPrune })}
                >
                  {`${row.title} now`}
                </Act>
              ),
              look: 'tight',
            },
          ]}
        />
      </Panel>
      {copies.size > 0 && (
        <Panel title="Last off-site copy">
          <Facts of={[...copies].map(([location, copy]) => [location, <When key={location} at={copy.lastCopy} />])} />
        </Panel>
      )}
      {vault.repairs.length + vault.losses.length > 0 && (
        <Panel title="Repairs and lost files">
          {[...vault.repairs, ...vault.losses].map((line, i) => (
            <Text key={i} size="sm" style={{ overflowWrap: 'anywhere' }}>
              <bdi>{line}</bdi>
            </Text>
          ))}
        </Panel>
      )}
    </>
  );
}

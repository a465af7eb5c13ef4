import { Button } from '@mantine/core';
import { isJob, type RoleSummary } from '../api/cluster';
import { useCan } from '../api/features';
import { State } from '../parts/Badge';
import { NodeLink, RoleLink } from '../parts/ConsoleLink';
import { DataTable } from '../parts/DataTable';
import { some } from '../parts/format';
import { PlusIcon } from '../parts/icons';
import { PageFrame } from '../parts/PageFrame';
import { go } from '../parts/router';
import { useCluster } from '../parts/useCluster';

const ownersOf = (role: RoleSummary) => (role.instances?.length ? role.instances.map(item => item.node) : role.owner ? [role.owner] : []);

/** All roles. */
export function Roles() {
  const { data, error, isPending } = useCluster();
  const can = useCan();
  return (
    <PageFrame title="Roles" actions={can('POST /apply') && <>
      <Button variant="default" onClick={() => go('/new-service-role')}>Add service</Button>
      <Button leftSection={<PlusIcon size={14} />} onClick={() => go('/new-role')}>New role</Button>
    </>}>
      <div className="panel">
        <DataTable label="Roles" rows={data?.roles ?? []} find={role => `${role.name} ${ownersOf(role).join(' ')} ${role.state}`} error={error} pending={isPending} rowKey={role => role.name} empty="No roles yet."
          choices={[{ name: 'state', label: 'State', of: role => role.state }, { name: 'kind', label: 'Kind', of: role => (isJob(role) ? 'job' : 'role'), initial: 'role' }]} columns={[
          { title: 'Role', sort: role => role.name, cell: role => <RoleLink name={role.name} /> },
          { title: 'State', sort: role => role.state, cell: role => <><State of={role.state} />{role.maintenance && <> <State of="maintenance" plain /></>}</>, look: 'tight' },
          { title: 'Owner', sort: role => ownersOf(role)[0], cell: role => role.instances?.length ? some(ownersOf(role)) : <NodeLink name={role.owner} /> },
          { title: 'Resources', cell: role => some(role.resources.map(resource => resource.name)) },
          { title: 'Reason', cell: role => role.state === 'online' ? role.because : role.reason },
        ]} />
      </div>
    </PageFrame>
  );
}

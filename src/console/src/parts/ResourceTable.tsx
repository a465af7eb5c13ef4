import { Button, Group, Text } from '@mantine/core';
import { useState } from 'react';
import type { ResourceSummary, RoleSummary } from '../api/cluster';
import { useCan } from '../api/features';
import { Act } from './Act';
import { AddResource } from './AddResource';
import { State } from './Badge';
import { DataTable } from './DataTable';
import { Panel } from './Panel';

const touches = ['/cluster', '/roles'];

/** A role's resources with what can be done to each. */
export function ResourceTable({ role }: { role: RoleSummary }) {
  const can = useCan();
  const [adding, setAdding] = useState(false);
  const paramsOf = (resource: ResourceSummary) => ({ role: role.name, resource: resource.name });
  // A job is a role that the cluster wrote; and who takes the service offline here has nothing left to bring it back with.
  const fixed = role.resources.some(resource => resource.type === 'job');
  return (
    <Panel title="Resources" flush actions={!fixed && can('POST /roles/{role}/resources') && <Button variant="default" onClick={() => setAdding(true)}>Add resource…</Button>}>
      <DataTable label="Resources" rows={role.resources} rowKey={row => row.name} empty="No resources yet." columns={[
        { title: 'Resource', cell: row => row.name },
        { title: 'Type', cell: row => row.type, look: 'tight' },
        { title: 'State', cell: row => <State of={row.state} />, look: 'tight' },
        { title: 'Reason', cell: row => row.reason },
        { title: '', when: !fixed, cell: row => row.type !== 'management' && (
          <Group gap={6} wrap="nowrap">
            {row.state === 'offline' && <Act size="compact-xs" needs="POST /roles/{role}/resources/{resource}/online" label={`Bring ${row.name} online`} params={paramsOf(row)} touches={touches}>Bring online</Act>}
            {row.state !== 'offline' && <Act size="compact-xs" needs="POST /roles/{role}/resources/{resource}/offline" label={`Take ${row.name} offline`} params={paramsOf(row)} touches={touches}
              confirm={{ title: `Take ${row.name} offline?`, verb: 'Take offline', danger: true, children: <Text size="sm">Dependent resources also go offline until you bring this resource online.</Text> }}>Take offline</Act>}
            {row.state !== 'offline' && <Act size="compact-xs" needs="POST /roles/{role}/resources/{resource}/restart" label={`Restart ${row.name}`} params={paramsOf(row)} touches={touches}
              confirm={{ title: `Restart ${row.name}?`, verb: 'Restart', children: <Text size="sm">The resource and its dependents restart on the same node.</Text> }}>Restart</Act>}
          </Group>
        ) },
      ]} />
      {adding && <AddResource role={role} onClose={() => setAdding(false)} />}
    </Panel>
  );
}

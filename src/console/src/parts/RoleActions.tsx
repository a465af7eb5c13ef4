import { Button, Text } from '@mantine/core';
import { useState } from 'react';
import type { RoleSummary } from '../api/cluster';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { Act } from './Act';
import { RewindButton } from './disaster/RewindButton';
import { MaintenanceDialog } from './MaintenanceDialog';
import { MoveDialog } from './MoveDialog';
import { Outlooks } from './Outlooks';
import { go } from './router';
import { useCluster } from './useCluster';

const touches = ['/cluster', '/roles', '/overview'];

/** What can be done with a role now. */
export function RoleActions({ role }: { role: RoleSummary }) {
  const can = useCan();
  const [dialog, setDialog] = useState<'move' | 'maintenance' | null>(null);
  const single = !role.instances?.length;
  const elsewhere = useCluster().data?.nodes.some(node => node.kind === 'member' && node.name !== role.owner) ?? false;
  return (
    <>
      {single && role.owner && elsewhere && can('POST /roles/{role}/move') && <Button onClick={() => setDialog('move')}>Move…</Button>}
      {single && !role.health && role.phase === 'releasing' && role.desired === 'online' && (
        <Act needs="POST /roles/{role}/move" params={{ role: role.name }} body={{ to: role.owner }} touches={touches}>
          Keep on {role.owner}
        </Act>
      )}
      {(role.desired === 'offline' || role.phase === 'failed') && !role.writeBack && <Act needs="POST /roles/{role}/start" params={{ role: role.name }} touches={touches}>Start</Act>}
      {role.desired === 'online' && role.name !== 'management' && (
        <Act needs="POST /roles/{role}/stop" params={{ role: role.name }} touches={touches}
          confirm={{ title: `Stop ${role.name}?`, verb: 'Stop', danger: true, children: <Text size="sm">All resources of the role stay offline until you start it again.</Text> }}>Stop</Act>
      )}
      {!role.health && <RewindButton role={role.name} />}
      {single && <FailbackActions role={role} />}
      {role.maintenance
        ? <Act needs="DELETE /roles/{role}/maintenance" params={{ role: role.name }} touches={touches}>End maintenance</Act>
        : can('POST /roles/{role}/maintenance') && <Button variant="default" onClick={() => setDialog('maintenance')}>Maintenance…</Button>}
      {can('POST /apply') && <Button variant="default" onClick={() => go(path`/roles/${role.name}/edit`)}>Edit</Button>}
      {role.name !== 'management' && (
        <Act needs="DELETE /roles/{role}" color="red.8" params={{ role: role.name }} touches={touches} then={() => go('/roles')}
          confirm={{ title: `Delete ${role.name}`, verb: 'Delete', typed: role.name, children: <Text size="sm">The role is taken offline and its configuration is deleted. Data on its disks is kept.</Text> }}>Delete</Act>
      )}
      {dialog === 'move' && <MoveDialog role={role} onClose={() => setDialog(null)} />}
      {dialog === 'maintenance' && <MaintenanceDialog role={role.name} onClose={() => setDialog(null)} />}
    </>
  );
}

function FailbackActions({ role }: { role: RoleSummary }) {
  const actions = useCluster().data?.warningDetails?.map(warning => warning.action) ?? [];
  if (!actions.some(action => action?.verb === 'failback' && action.subject === `role:${role.name}`)) return null;
  return (
    <>
      <Act needs="POST /roles/{role}/failback" params={{ role: role.name }} touches={touches}>Fail back</Act>
      <Act needs="POST /roles/{role}/stay" params={{ role: role.name }} touches={touches}>Decline failback</Act>
    </>
  );
}

/** What the loss of the owner would do to the others: shown beside a move, which takes the same way. */
export function LossEffects({ node, role }: { node: string; role: string }) {
  const can = useCan();
  const { data } = useGet(can('GET /what-if') ? '/what-if' : null, { down: node });
  return data ? <Outlooks of={data.roles.filter(item => item.role === role)} label={`If ${node} fails`} /> : null;
}

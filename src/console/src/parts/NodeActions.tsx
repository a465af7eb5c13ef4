import { Button, Group, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import type { NodeStatus } from '../api/cluster';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { Act } from './Act';
import { Outlooks } from './Outlooks';
import { RebootDialog } from './RebootDialog';

const touches = ['/cluster', '/nodes', '/roles', '/overview'];

/** What can be done with a node. In a list, only what is asked for most. */
export function NodeActions({ node, compact }: { node: NodeStatus; compact?: boolean }) {
  const can = useCan();
  const [asking, setAsking] = useState(false);
  const size = compact ? 'compact-xs' : 'xs';
  return (
    <Group gap={6} wrap={compact ? 'nowrap' : 'wrap'}>
      {can('GET /nodes/{node}/reboot') && <Button size={size} variant="default" onClick={() => setAsking(true)} aria-label={`Reboot check for ${node.name}`}>Reboot check</Button>}
      {node.intent === 'active' && (
        <Act size={size} needs="POST /nodes/{node}/drain" label={`Drain ${node.name}`} params={{ node: node.name }} touches={touches}
          confirm={{ title: `Drain ${node.name}?`, verb: 'Drain', children: <DrainEffects node={node.name} /> }}>Drain</Act>
      )}
      {!compact && node.intent === 'active' && <Act needs="POST /nodes/{node}/pause" params={{ node: node.name }} touches={touches}>Pause</Act>}
      {(node.intent !== 'active' || node.quarantine) && <Act size={size} needs="POST /nodes/{node}/resume" label={`Resume ${node.name}`} params={{ node: node.name }} touches={touches}>Resume</Act>}
      {!compact && node.state === 'down' && (
        <Act needs="POST /nodes/{node}/confirm-down" color="red.8" params={{ node: node.name }} touches={touches}
          confirm={{ title: `Confirm that ${node.name} is powered off`, verb: 'Confirm fencing', typed: node.name, children: <Text size="sm">Its roles will start on other nodes. Check the machine first: if it is still writing to a shared disk, data will be corrupted.</Text> }}>Confirm down</Act>
      )}
      {!compact && (
        <Act needs="POST /nodes/{node}/evict" color="red.8" params={{ node: node.name }} touches={touches}
          confirm={{ title: `Evict ${node.name}`, verb: 'Evict', typed: node.name, children: <><Text size="sm">The node is removed from the cluster and must join again to return.</Text><DrainEffects node={node.name} /></> }}>Evict</Act>
      )}
      {asking && <RebootDialog node={node.name} onClose={() => setAsking(false)} />}
    </Group>
  );
}

function DrainEffects({ node }: { node: string }) {
  const can = useCan();
  const { data } = useGet(can('GET /what-if') ? '/what-if' : null, { down: node });
  if (!data) return <Text size="sm">All roles move off {node}.</Text>;
  return (
    <Stack gap={6}>
      <Text size="sm">All roles leave {node}:</Text>
      <Outlooks of={data.roles.filter(role => role.from === node)} label={`Roles that leave ${node}`} />
    </Stack>
  );
}

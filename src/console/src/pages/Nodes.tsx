import { Group, Text } from '@mantine/core';
import type { NodeStatus } from '../api/cluster';
import { State } from '../parts/Badge';
import { NodeLink } from '../parts/ConsoleLink';
import { DataTable } from '../parts/DataTable';
import { AddMachine } from '../parts/deploy/AddMachine';
import { milliseconds } from '../parts/format';
import { SupportBundleButton } from '../parts/logs/SupportBundleButton';
import { NodeActions } from '../parts/NodeActions';
import { jobNames, workloadOf } from '../parts/nodeText';
import { PageFrame } from '../parts/PageFrame';
import { useCluster } from '../parts/useCluster';

/** All nodes, and what can be done with them. */
export function Nodes() {
  const { data, error, isPending } = useCluster();
  const jobs = jobNames(data?.roles ?? []);
  return (
    <PageFrame title="Nodes" actions={<><SupportBundleButton /><AddMachine /></>}>
      <div className="panel">
        <DataTable<NodeStatus> label="Nodes" rows={data?.nodes ?? []} find={node => `${node.name} ${node.description ?? ''} ${node.address} ${node.state} ${node.kind}`} error={error} pending={isPending} rowKey={node => node.name}
          choices={[{ name: 'state', label: 'State', of: node => node.state }, { name: 'kind', label: 'Kind', of: node => node.kind }]} columns={[
          { title: 'Node', sort: node => node.name, cell: node => <NodeLink name={node.name} />, look: 'tight' },
          { title: 'State', sort: node => node.state, cell: node => <Group gap={4}><State of={node.state} />{node.intent !== 'active' && <State of={node.intent} plain />}{node.quarantine && <State of="quarantine" plain />}{node.problems?.map(problem => <Text key={problem} size="xs" c="var(--bad)">{problem}</Text>)}</Group> },
          { title: 'Description', cell: node => node.description, when: data?.nodes.some(node => node.description) },
          { title: 'Kind', cell: node => [node.kind,
            node.voterProblem ? 'not voting' : node.voter ? 'voter' : null, node.storeLeader ? 'store leader' : null].filter(Boolean).join(', ') },
          { title: 'Address', sort: node => node.address, cell: node => <span className="mono">{node.address}</span> },
          { title: 'Roles', sort: node => node.roles.length, cell: node => workloadOf(node.roles, jobs) },
          { title: 'Lease age', sort: node => node.leaseAgeMs, cell: node => milliseconds(node.leaseAgeMs), look: 'right' },
          { title: '', cell: node => <NodeActions node={node} compact /> },
        ]} />
      </div>
    </PageFrame>
  );
}

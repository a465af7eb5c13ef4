import { SimpleGrid, Text } from '@mantine/core';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { RoleLink } from '../parts/ConsoleLink';
import { EventTable } from '../parts/EventTable';
import { Facts } from '../parts/Facts';
import { count, milliseconds, moment } from '../parts/format';
import { NodeActions } from '../parts/NodeActions';
import { NodeConnection } from '../parts/NodeConnection';
import { NodeSettings } from '../parts/NodeSettings';
import { jobNames, shortVersion } from '../parts/nodeText';
import { LogView } from '../parts/logs/LogView';
import { SupportBundleButton } from '../parts/logs/SupportBundleButton';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { Link } from '../parts/router';
import { useCluster } from '../parts/useCluster';

/** One node: what it is, what it runs, its agent. */
export function Node({ node: name }: { node: string }) {
  const { data, error } = useCluster();
  const can = useCan();
  const upgrade = useGet(can('GET /upgrade') ? '/upgrade' : null);
  const node = data?.nodes.find(item => item.name === name);
  const trail = [{ to: '/nodes', text: 'Nodes' }];
  if (!node) return <PageFrame title={name} trail={trail}><ProblemNote error={error} />{data && <Text>Node {name} does not exist.</Text>}</PageFrame>;
  const jobs = jobNames(data?.roles ?? []);
  const roles = node.roles.filter(role => !jobs.has(role));
  const build = upgrade.data?.nodes.find(item => item.node === name);
  return (
    <PageFrame title={name} trail={trail} badge={<State of={node.state} />} actions={<NodeActions node={node} />}>
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
        <Panel title="Node">
          <Facts of={[
            ['Description', node.description],
            ['Address', <span key="a" className="mono">{node.address}</span>],
            ['Kind', node.kind],
            ['Voter', node.voterProblem ? `No: its etcd member ${node.voterProblem}` : node.voter ? 'Yes' : 'No'],
            ['Store leader', node.storeLeader ? 'Yes' : 'No'],
            ['Desired state', node.intent],
            ['Incarnation', node.incarnation],
            ['Lease age', milliseconds(node.leaseAgeMs)],
            ['Quarantine', node.quarantine ? `until ${moment(node.quarantine.until)}: it ${node.quarantine.reason}` : null],
            ['Problems', node.problems?.join('; ')],
            ['Roles', roles.length ? <span key="r">{roles.map((role, i) => <span key={role}>{i > 0 && ', '}<RoleLink name={role} /></span>)}</span> : null],
            ['Jobs', node.roles.length > roles.length ? <Link key="j" to={`/jobs?q=${encodeURIComponent(name)}`}>{count(node.roles.length - roles.length, 'job')}</Link> : null],
            ...(can('GET /machines/{name}') ? [['Machine', <Link key="m" to={`/machines/${encodeURIComponent(name)}`}>Volumes and snapshots</Link>] as [string, React.ReactNode]] : []),
          ]} />
        </Panel>
        <Panel title="Agent" actions={<Act needs="POST /nodes/{node}/renew-certificate" params={{ node: name }} touches={['/upgrade']}>Renew certificate</Act>}>
          <Facts of={[
            ['Agent version', shortVersion(build?.agent)],
            ['Leash version', shortVersion(build?.leash)],
            ['Installed version', shortVersion(build?.installed)],
            ['Record format', build?.format],
          ]} />
          {can('POST /nodes/{node}/test') && <NodeConnection node={name} />}
        </Panel>
      </SimpleGrid>
      {can('GET /nodes/{node}/settings') && <NodeSettings node={name} />}
      {can('GET /events') && <Panel title="Events" flush><EventTable query={{ node: name }} /></Panel>}
      {can('GET /nodes/{node}/logs') && <Panel title="Log" actions={<SupportBundleButton />}><LogView key={name} node={name} /></Panel>}
    </PageFrame>
  );
}

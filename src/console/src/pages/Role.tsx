import { Code, List, SimpleGrid, Stack, Tabs, Text } from '@mantine/core';
import type { ReactNode } from 'react';
import { path } from '../api/client';
import type { RoleDetail, RoleSummary } from '../api/cluster';
import { useCan } from '../api/features';
import { useGet, usePaged } from '../api/hooks';
import { State } from '../parts/Badge';
import { NodeLink } from '../parts/ConsoleLink';
import { DataProblems } from '../parts/DataProblems';
import { DataTable } from '../parts/DataTable';
import { EventTable } from '../parts/EventTable';
import { Facts } from '../parts/Facts';
import { duration, milliseconds, moment, words } from '../parts/format';
import { LastOutput } from '../parts/logs/LastOutput';
import { LogView } from '../parts/logs/LogView';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { Rehearse } from '../parts/Rehearse';
import { ResourceTable } from '../parts/ResourceTable';
import { RoleActions } from '../parts/RoleActions';
import { Link, setQuery, usePlace } from '../parts/router';
import { ServiceProblems } from '../parts/ServiceProblems';
import { useCluster } from '../parts/useCluster';
import { GuestPanel } from '../parts/vm/GuestPanel';
import { When } from '../parts/When';

/** One role: where it is and why, who stands by, its resources, who owned it. */
export function Role({ role: name }: { role: string }) {
  const can = useCan();
  const cluster = useCluster();
  const { data, error } = useGet('/roles/{role}', { role: name }, 5_000);
  const tab = usePlace().query.get('tab') ?? 'explain';
  const trail = [{ to: '/roles', text: 'Roles' }];
  // The stream's copy is the newest.
  const role = cluster.data?.roles.find(item => item.name === name) ?? data?.summary;
  if (!role) return <PageFrame title={name} trail={trail}><ProblemNote error={error} /></PageFrame>;
  return (
    <PageFrame title={name} trail={trail} badge={<State of={role.state} />} actions={<RoleActions role={role} />}>
      <DataProblems role={role} />
      <ServiceProblems role={role} />
      {data?.summary.lastOutput && <Panel title="Failure"><Text size="sm" style={{ overflowWrap: 'anywhere' }}>{role.reason}</Text><LastOutput key={name} role={name} /></Panel>}
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
        <Panel title="Placement">
          <Facts of={[
            ['Owner', role.instances?.length ? role.instances.map(item => `${item.node}: ${item.state}`).join(', ') : <NodeLink key="o" name={role.owner} />],
            ...(role.because && role.because !== role.reason ? [['Reason', role.because] satisfies [string, ReactNode]] : []),
            ['State', <span key="s"><State of={role.state} /> {!data?.summary.lastOutput && role.reason}</span>],
            ...(role.health ? [['Database', <Link key="d" to={path`/databases/${name}`}>{words(role.health)}: show members</Link>] satisfies [string, ReactNode]] : []),
            ...(role.writeBack ? [['To start it', <Link key="w" to="/disaster-recovery">Complete a volume recovery</Link>] satisfies [string, ReactNode]] : []),
            ['Desired state', role.desired],
            ['Epoch', <span key="e" className="mono">{role.epoch}</span>],
            ['Maintenance', role.maintenance ? `until ${moment(role.maintenance.until)}${role.maintenance.reason ? `: ${role.maintenance.reason}` : ''}` : null],
          ]} />
        </Panel>
        <StandbyPanel role={role} />
      </SimpleGrid>
      {can('GET /roles/{role}/vm') && role.resources.some(item => item.type === 'virtual-machine') && <GuestPanel key={name} role={role} />}
      <ResourceTable role={role} />
      <div className="panel">
        <Tabs value={tab} onChange={value => setQuery({ tab: value })} keepMounted={false}>
          <Tabs.List>
            <Tabs.Tab value="explain">Explain</Tabs.Tab>
            {can('GET /roles/{role}/logs') && <Tabs.Tab value="logs">Log</Tabs.Tab>}
            <Tabs.Tab value="history">Owner history</Tabs.Tab>
            {can('GET /events') && <Tabs.Tab value="events">Events</Tabs.Tab>}
            <Tabs.Tab value="declaration">Configuration</Tabs.Tab>
          </Tabs.List>
          <Tabs.Panel value="explain"><Explain name={name} /></Tabs.Panel>
          <Tabs.Panel value="logs" p="sm"><LogView key={name} role={name} reveal /></Tabs.Panel>
          <Tabs.Panel value="history"><Owners name={name} detail={data} /></Tabs.Panel>
          <Tabs.Panel value="events"><EventTable query={{ role: name }} /></Tabs.Panel>
          <Tabs.Panel value="declaration" p="sm"><Code block tabIndex={0} aria-label="Configuration">{data?.declaration ?? ''}</Code></Tabs.Panel>
        </Tabs>
      </div>
    </PageFrame>
  );
}

function StandbyPanel({ role }: { role: RoleSummary }) {
  const can = useCan();
  const { data, error, isPending } = useGet(can('GET /roles/{role}/standby') ? '/roles/{role}/standby' : null, { role: role.name }, 15_000);
  return (
    <Panel title="Standby nodes" flush actions={(data?.length ?? 0) > 0 && <Rehearse role={role} />}>
      <DataTable label="Standby nodes" rows={data ?? []} error={error} pending={isPending} rowKey={row => row.node} empty={role.instances?.length ? 'This role runs on all possible owners.' : 'No standby node. The role goes offline if its owner fails.'} columns={[
        { title: 'Node', cell: row => <NodeLink name={row.node} />, look: 'tight' },
        { title: 'Next owner', cell: row => <State of={row.wouldWin ? 'yes' : 'none'} text={row.wouldWin ? 'Yes' : 'No'} />, look: 'tight' },
        { title: 'Failover time', cell: row => (row.expectedTakeoverMs ? `≈ ${milliseconds(row.expectedTakeoverMs)}` : '–'), look: 'right' },
        { title: 'Reason', cell: row => row.reason },
      ]} />
    </Panel>
  );
}

function Explain({ name }: { name: string }) {
  const { data, error } = useGet('/roles/{role}/explain', { role: name }, 15_000);
  if (!data) return <div className="inside"><ProblemNote error={error} /></div>;
  return (
    <Stack gap="sm" p="sm">
      <Text size="sm" fw={550}>{data.why}</Text>
      {data.evidence.length > 0 && <div><Text size="sm" c="dimmed">Evidence</Text><List size="sm">{data.evidence.map(line => <List.Item key={line}>{line}</List.Item>)}</List></div>}
      {data.whatWouldChangeIt.length > 0 && <div><Text size="sm" c="dimmed">What would change the placement</Text><List size="sm">{data.whatWouldChangeIt.map(line => <List.Item key={line}>{line}</List.Item>)}</List></div>}
      <div className="panel">
        <DataTable label="Candidates" rows={data.candidates} rowKey={row => row.node} columns={[
          { title: 'Rank', cell: row => (row.eligible ? row.rank : '–'), look: 'tight' },
          { title: 'Node', cell: row => <NodeLink name={row.node} />, look: 'tight' },
          { title: 'Eligible', cell: row => <State of={row.eligible ? 'yes' : 'none'} text={row.eligible ? 'Yes' : 'No'} />, look: 'tight' },
          { title: 'Reason', cell: row => row.reason },
        ]} />
      </div>
    </Stack>
  );
}

/** The service's own history where it has one; the last ten decisions of the cluster otherwise. */
function Owners({ name, detail }: { name: string; detail: RoleDetail | undefined }) {
  const can = useCan();
  const kept = usePaged(can('GET /history/placements') ? '/history/placements' : null, row => `${row.from} ${row.node}`, { role: name }, 50);
  return (
    <>
      {kept.items.length > 0 && <DataTable label="Owners" rows={kept.items} more={kept.more} loadingMore={kept.loadingMore} rowKey={row => `${row.from} ${row.node}`} columns={[
        { title: 'Node', cell: row => <NodeLink name={row.node} />, look: 'tight' },
        { title: 'From', cell: row => <When at={row.from} absolute />, look: 'tight' },
        { title: 'To', cell: row => (row.to ? <When at={row.to} absolute /> : 'now'), look: 'tight' },
        { title: 'Outage', cell: row => duration(row.outageSeconds), look: 'right' },
        { title: 'Reason', cell: row => row.because ?? '' },
      ]} />}
      {kept.items.length > 0 && <Text size="sm" fw={600} px={14} pt={14}>Recent decisions</Text>}
      <DataTable label="Decisions" rows={detail?.history ?? []} rowKey={row => `${row.epoch} ${row.phase} ${row.at}`} empty="No decisions yet." columns={[
        { title: 'Time', cell: row => <When at={row.at} absolute />, look: 'tight' },
        { title: 'Owner', cell: row => <NodeLink name={row.owner} />, look: 'tight' },
        { title: 'Decision', cell: row => words(row.kind), look: 'tight' },
        { title: 'Epoch', cell: row => <span className="mono">{row.epoch}</span>, look: 'tight' },
        { title: 'Reason', cell: row => row.because.sentence },
      ]} />
    </>
  );
}

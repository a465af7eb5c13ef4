import { Button, Group, List, Text } from '@mantine/core';
import { useState } from 'react';
import { isJob, type ClusterStatus, type NodeStatus, type RoleSummary } from '../api/cluster';
import { useCan } from '../api/features';
import { State } from '../parts/Badge';
import { ClusterActions } from '../parts/ClusterActions';
import { NodeLink } from '../parts/ConsoleLink';
import { count } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { Link } from '../parts/router';
import { toneOf } from '../parts/tone';
import { useCluster } from '../parts/useCluster';
import { Voters } from '../parts/Voters';
import { WhatIf } from '../parts/WhatIf';
import { Doctor } from '../parts/Doctor';
import { ActionControl } from '../parts/Hint';

/** Who owns what, as it is now. */
export function Cluster() {
  const { data, error } = useCluster();
  const can = useCan();
  const [most, setMost] = useState(cards);
  if (!data) return <PageFrame title="Topology"><ProblemNote error={error} /></PageFrame>;
  const nodes = data.nodes.length <= cards ? data.nodes : [...data.nodes].sort((a, b) => trouble(b) - trouble(a));
  // The cluster's own buttons are on this page.
  const actions = data.warningDetails?.map(({ action }) => (action?.subject === 'cluster' ? undefined : action));
  const jobs = data.roles.filter(isJob).length;
  const nowhere = data.roles.filter(role => !role.owner && !role.instances?.length);
  return (
    <PageFrame title="Topology" actions={<ClusterActions cluster={data} />} badge={<State of={data.store} text={data.store === 'ok' ? 'Store healthy' : `Store: ${data.store}`} />} lead={`${count(data.nodes.length, 'node')}, ${count(data.roles.length - jobs, 'role')}${jobs > 0 ? `, ${count(jobs, 'job')}` : ''}; timing profile ${data.profile}; reported by ${data.answeredBy}.`}>
      {data.warnings.length > 0 && (
        <div className="note tone-warn" role="note" aria-label="Warnings"><List size="sm">{data.warnings.slice(0, room).map((warning, i) => (
          <List.Item key={warning}><Text size="sm">{warning} <ActionControl action={actions?.[i]} /></Text></List.Item>
        ))}</List>{data.warnings.length > room && <Text size="sm" mt={4}><Link to="/roles?state=failed">{data.warnings.length - room} more</Link></Text>}</div>
      )}
      <div className="map">{nodes.slice(0, most).map(node => <NodeCard key={node.name} node={node} roles={rolesOn(data, node.name)} />)}</div>
      {nodes.length > most && <Group justify="center"><Button variant="default" onClick={() => setMost(most + 3 * cards)}>Show more nodes ({nodes.length - most})</Button><Link to="/nodes">View as list</Link></Group>}
      {nowhere.length > 0 && (
        <Panel title="Unassigned roles"><div className="map">{nowhere.slice(0, 5 * room).map(role => <RoleTile key={role.name} role={role} />)}</div>{nowhere.length > 5 * room && <Text size="sm" mt="xs"><Link to="/roles">All roles</Link></Text>}</Panel>
      )}
      {data.quorum && data.store !== 'no-quorum' && <Voters quorum={data.quorum} />}
      {can('GET /what-if') && <WhatIf nodes={data.nodes.map(node => node.name)} />}
      {can('GET /doctor') && <Doctor />}
    </PageFrame>
  );
}

/** How many nodes are seen at once; of more, those that are not well come first. */
const cards = 24;

const trouble = (node: NodeStatus) => Number(node.state !== 'up' && node.kind !== 'client') * 4 + Number((node.problems?.length ?? 0) > 0 || Boolean(node.quarantine)) * 2 + Number(node.intent !== 'active') + Number(node.kind !== 'client') * 0.5;

const rolesOn = (cluster: ClusterStatus, node: string): RoleSummary[] =>
  cluster.roles.flatMap(role => {
    if (role.owner === node) return [role];
    const instance = role.instances?.find(item => item.node === node);
    return instance ? [{ ...role, state: instance.state, reason: instance.reason }] : [];
  });

/** How many roles a picture of a node has room for. */
const room = 8;

function NodeCard({ node, roles: all }: { node: NodeStatus; roles: RoleSummary[] }) {
  const roles = all.filter(role => !isJob(role));
  const jobs = all.length - roles.length;
  // What is not well is never among those that are left out.
  const shown = roles.length <= room + 1 ? roles : [...roles].sort((a, b) => Number(a.state === 'online') - Number(b.state === 'online')).slice(0, room);
  const marks = [node.kind === 'member' ? null : node.kind,
    node.voterProblem ? 'not voting' : node.voter ? null : 'non-voter', node.storeLeader ? 'store leader' : null, node.intent === 'active' ? null : node.intent, node.quarantine ? 'quarantine' : null].filter(Boolean);
  return (
    <section className={`node tone-${node.state === 'up' && node.intent !== 'active' ? 'warn' : toneOf(node.state)}`} aria-label={`Node ${node.name}`}>
      <header>
        <div>
          <Text fw={600}><NodeLink name={node.name} /></Text>
          <Text size="xs" c="dimmed">{[node.address, ...marks].join(' · ')}</Text>
        </div>
        <State of={node.state} />
      </header>
      {node.problems && node.problems.length > 0 && <Text size="xs" c="var(--bad)" px={12} pb={6}>{node.problems.join('; ')}</Text>}
      <ul>{shown.map(role => <li key={role.name}><RoleTile role={role} /></li>)}</ul>
      {roles.length > shown.length && <Text size="xs" px={12} pb={10}><Link to={`/roles?q=${encodeURIComponent(node.name)}`}>{count(roles.length - shown.length, 'more role')}</Link></Text>}
      {jobs > 0 && <Text size="xs" px={12} pb={10}><Link to={`/jobs?q=${encodeURIComponent(node.name)}`}>{count(jobs, 'job')}</Link></Text>}
      {all.length === 0 && <Text size="xs" c="dimmed" px={12} pb={10}>no roles</Text>}
    </section>
  );
}

function RoleTile({ role }: { role: RoleSummary }) {
  return (
    <Link to={`/roles/${encodeURIComponent(role.name)}`} className={`tile tone-${toneOf(role.state)}`} title={role.reason}>
      <span style={{ overflowWrap: 'anywhere' }}>{role.name}</span>
      <Group gap={4} wrap="nowrap">{role.maintenance && <State of="maintenance" plain />}{role.state !== 'online' && <State of={role.state} plain />}</Group>
    </Link>
  );
}

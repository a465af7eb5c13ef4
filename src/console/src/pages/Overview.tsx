import { Button, Group, SimpleGrid, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import type { ReplicatedDatabase } from '../api/databases';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import type { Need, Overview as OverviewData } from '../api/management';
import { State } from '../parts/Badge';
import { ConsoleLink, JobLink } from '../parts/ConsoleLink';
import { overviewBadge, summarizeCoverage } from '../parts/coverage';
import { outages, summarize } from '../parts/database/databaseText';
import { summarizeFleet } from '../parts/fleet/fleetText';
import { FirstRun } from '../parts/FirstRun';
import { JobProgress } from '../parts/JobProgress';
import { count, duration } from '../parts/format';
import { historyState } from '../parts/history';
import { summarizeJobs } from '../parts/jobStatus';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { Link } from '../parts/router';
import { Facts } from '../parts/Facts';
import { When } from '../parts/When';
import { toneOf } from '../parts/tone';
import { termFor } from '../parts/terms';

/** Is all well, and what needs me. */
export function Overview() {
  const { data, error } = useGet('/overview', {}, 30_000);
  const can = useCan();
  const databases = useGet(can('GET /replicated-databases') ? '/replicated-databases' : null, {}, 5_000).data?.databases ?? [];
  return (
    <PageFrame title="Overview" badge={data && <State {...overviewBadge(data.cluster.state, data.coverage)} />}>
      <ProblemNote error={data ? null : error} />
      <FirstRun />
      {data && <Figures of={data} databases={databases} />}
      {data && <Needs needs={[...outages(databases), ...(data.needs ?? [])]} />}
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
        <Running />
        {data && (
          <Panel title="Management service">
            <Facts of={[
              ['Owner', <span key="n">{data.service.node}, epoch <span className="mono">{data.service.epoch}</span></span>],
              ['Since', <When key="s" at={data.service.since} />],
              ['Moved from', data.service.movedFrom ? `${data.service.movedFrom}${data.service.outageSeconds ? `, downtime ${duration(data.service.outageSeconds)}` : ''}` : null],
              ['History database', <span key="d"><State of={historyState(data.database)} /> {data.database.kind}{data.database.reason ? `: ${data.database.reason}` : ''}</span>],
            ]} />
          </Panel>
        )}
      </SimpleGrid>
    </PageFrame>
  );
}

function Figures({ of, databases }: { of: OverviewData; databases: ReplicatedDatabase[] }) {
  const { redundancy } = of.cluster;
  const { met = 0, broken = 0, unknown = 0, vaultUnreachable = 0 } = of.things;
  const { open, critical = 0, acknowledged = 0 } = of.alerts;
  return (
    <SimpleGrid cols={{ base: 1, xs: 2, lg: databases.length > 0 || of.fleet ? 3 : 5 }} spacing="sm">
      <Figure title="Redundancy" tone={redundancy.ok ? 'ok' : 'bad'} value={redundancy.ok ? 'Healthy' : 'At risk'} text={redundancy.sentence} to="/cluster" />
      {databases.length > 0 && <Figure title="Databases" {...summarize(databases)} to="/databases" />}
      {of.coverage !== undefined && <Figure title="Coverage" {...summarizeCoverage(of.coverage)} to="/coverage" />}
      {of.things.met !== undefined && (!of.fleet || met + broken + unknown > 0) && <Figure title="RPO compliance" tone={broken + vaultUnreachable > 0 ? 'bad' : unknown > 0 || met === 0 ? 'warn' : 'ok'} value={`${met} of ${met + broken + unknown}`} text={vaultUnreachable > 0 ? `${count(vaultUnreachable, 'item')} with an unreachable vault${broken > 0 ? `, ${broken} overdue` : ''}` : broken > 0 ? `${count(broken, 'item')} overdue` : unknown > 0 ? `${count(unknown, 'item')} unknown` : met === 0 ? 'No protected items yet.' : 'All items meet their RPO.'} to="/things" />}
      {of.fleet && <Figure title="Fleet" {...summarizeFleet(of.fleet)} to="/fleet" />}
      {open !== undefined && <Figure title="Alerts" tone={critical > 0 ? 'bad' : open + acknowledged > 0 ? 'warn' : 'ok'} value={`${open} open`} text={open + acknowledged === 0 ? 'No active alerts.' : `${critical} critical, ${acknowledged} acknowledged`} to="/alerts" />}
      {of.jobs.running !== undefined && <Figure title="Jobs" {...summarizeJobs(of.jobs)} to="/jobs" />}
    </SimpleGrid>
  );
}

function Figure({ title, value, text, tone, to }: { title: string; value: string; text: string; tone: string; to: string }) {
  return (
    <Link to={to} className={`panel tone-${tone} figure-tile`}>
      <span className="figure-title">{title}</span>
      <span className="figure">{value}</span>
      <span className="figure-text">{text}</span>
    </Link>
  );
}

/** How much needs somebody before it is a list to go through. */
const atOnce = 10;

function Needs({ needs }: { needs: Need[] }) {
  const [all, setAll] = useState(false);
  return (
    <Panel title="Needs attention" flush>
      {needs.length === 0 && <div className="empty">No issues.</div>}
      <Stack gap={0} component="ul" className="needs">
        {(all ? needs : needs.slice(0, atOnce)).map(need => (
          <li key={need.sentence} className={`tone-${toneOf(need.severity)}`}>
            <State of={need.severity} />
            <div>
              <Text size="sm">{need.sentence}</Text>
              {need.hint && <Text size="sm" c="dimmed">{need.hint} <ConsoleLink to={need.link}>Show</ConsoleLink></Text>}
              {!need.hint && <ConsoleLink to={need.link}>Show</ConsoleLink>}
            </div>
          </li>
        ))}
      </Stack>
      {!all && needs.length > atOnce && <Group justify="center" p="xs"><Button variant="default" onClick={() => setAll(true)}>Show all {needs.length}</Button></Group>}
    </Panel>
  );
}

function Running() {
  const can = useCan();
  const jobs = useGet(can('GET /jobs') ? '/jobs' : null, {}, 10_000).data ?? [];
  const running = jobs.filter(job => job.state === 'running' || job.state === 'resuming');
  return (
    <Panel title="Running jobs">
      {running.length === 0 && <Text size="sm" c="dimmed">No jobs are running.</Text>}
      <Stack gap="sm">
        {running.slice(0, atOnce).map(job => (
          <div key={job.name}>
            <Text size="sm" mb={4} component="div"><JobLink name={job.name} /> <Text span c="dimmed" size="sm">{termFor(job.kind)} on {job.owner}, <When at={job.present?.started ?? job.present?.due} /></Text></Text>
            <JobProgress job={job.name} />
          </div>
        ))}
        {running.length > atOnce && <Text size="sm"><Link to="/jobs?now=running">{running.length - atOnce} more</Link></Text>}
      </Stack>
    </Panel>
  );
}

import { Button, SimpleGrid, Stack, Text } from '@mantine/core';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { State } from '../parts/Badge';
import { Capacity } from '../parts/Capacity';
import { JobLink } from '../parts/ConsoleLink';
import { outages } from '../parts/database/databaseText';
import { Facts } from '../parts/Facts';
import { FirstRun } from '../parts/FirstRun';
import { duration } from '../parts/format';
import { historyState } from '../parts/history';
import { RestoreIcon } from '../parts/icons';
import { JobProgress } from '../parts/JobProgress';
import { AnswerCard } from '../parts/overview/AnswerCard';
import { isProtected, isRunning, urgentFirst, whatNeedsMe } from '../parts/overview/answers';
import { NeedsAttention } from '../parts/overview/NeedsAttention';
import { useObserved } from '../parts/overview/useObserved';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { Link } from '../parts/router';
import { termFor } from '../parts/terms';
import { When } from '../parts/When';

const atOnce = 10;

/** Answers three questions: is everything running, is everything protected, and what needs attention. */
export function Overview() {
  const can = useCan();
  const observed = useObserved();
  const { overview: data, databases, loading, error } = observed;
  const needs = urgentFirst([...outages(databases ?? []), ...(data?.needs ?? [])]);
  const [running, protection] = [isRunning(observed), isProtected(observed)];
  return (
    <PageFrame
      title="Overview"
      actions={
        <>
          {can('GET /vaults/{name}/search') && (
            <Button component={Link} to="/find" variant="default">
              Find a file
            </Button>
          )}
          <Button component={Link} to="/restore" leftSection={<RestoreIcon size={14} aria-hidden />}>
            Restore data
          </Button>
        </>
      }
    >
      <ProblemNote error={error} />
      <FirstRun />
      <SimpleGrid cols={{ base: 1, md: 3 }} spacing="md">
        <AnswerCard question="Is everything running?" answer={running} loading={loading} />
        <AnswerCard question="Is everything protected?" answer={protection} loading={loading} />
        <AnswerCard
          question="What needs me?"
          answer={whatNeedsMe(observed, needs, [running, protection])}
          loading={loading}
        />
      </SimpleGrid>
      {needs.length > 0 && <NeedsAttention needs={needs} />}
      <Capacity />
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="md">
        {data && <Running />}
        {data && (
          <Panel title="Management service">
            <Facts
              of={[
                [
                  'Owner',
                  <span key="n">
                    {data.service.node}, epoch <span className="mono">{data.service.epoch}</span>
                  </span>,
                ],
                ['Since', <When key="s" at={data.service.since} />],
                [
                  'Moved from',
                  data.service.movedFrom
                    ? `${data.service.movedFrom}${data.service.outageSeconds ? `, downtime ${duration(data.service.outageSeconds)}` : ''}`
                    : null,
                ],
                [
                  'History database',
                  <span key="d">
                    <State of={historyState(data.database)} /> {data.database.kind}
                    {data.database.reason && ': '}
                    {data.database.reason}
                  </span>,
                ],
              ]}
            />
          </Panel>
        )}
      </SimpleGrid>
    </PageFrame>
  );
}

function Running() {
  const can = useCan();
  const jobs = useGet(can('GET /jobs') ? '/jobs' : null, {}, 10_000).data;
  const running = (jobs ?? []).filter((job) => job.state === 'running' || job.state === 'resuming');
  return (
    <Panel title="Running jobs">
      {jobs && running.length === 0 && (
        <Text size="sm" c="dimmed">
          No jobs are running.
        </Text>
      )}
      <Stack gap="sm">
        {running.slice(0, atOnce).map((job) => (
          <div key={job.name}>
            <Text size="sm" mb={4} component="div">
              <JobLink name={job.name} />{' '}
              <Text span c="dimmed" size="sm">
                {termFor(job.kind)} on {job.owner}, <When at={job.present?.started ?? job.present?.due} />
              </Text>
            </Text>
            <JobProgress job={job.name} />
          </div>
        ))}
        {running.length > atOnce && (
          <Text size="sm">
            <Link to="/jobs?now=running">{running.length - atOnce} more</Link>
          </Text>
        )}
      </Stack>
    </Panel>
  );
}

import { Group, Stack, Text } from '@mantine/core';
import { path, withQuery } from '../../api/client';
import { useGet } from '../../api/hooks';
import { ProblemNote } from '../ProblemNote';
import { Link } from '../router';
import { LogLines } from './LogLines';

interface Props {
  role?: string;
  job?: string;
  /** Default: the job's current or last run, if that failed. */
  run?: string;
  lines?: number;
}

/** The last lines that a failed role or a job run printed, and a link to the rest. */
export function LastOutput({ role = '', job = '', run, lines = 30 }: Props) {
  const ofRole = useGet(role ? '/roles/{role}' : null, { role }, 5_000);
  const ofJob = useGet(job && !run ? '/jobs/{job}' : null, { job }, 5_000);
  const ofRun = useGet(job && run ? '/roles/{role}/logs' : null, { role: job, run, limit: lines }, 15_000);
  const failed = [ofJob.data?.job.present, ofJob.data?.job.last].find((one) => one?.lastOutput);
  const log = role ? ofRole.data?.summary.lastOutput : run ? ofRun.data : failed?.lastOutput;
  if (!log) return <ProblemNote error={ofRole.error ?? ofJob.error ?? ofRun.error} />;
  const fullLog = role ? path`/roles/${role}?tab=logs` : withQuery(path`/jobs/${job}`, { run: run ?? failed?.id });
  return (
    <Stack gap={4} mt="xs">
      <Group justify="space-between">
        <Text size="sm" fw={600}>
          Last output
        </Text>
        <Text size="sm">
          <Link to={fullLog}>Full log</Link>
        </Text>
      </Group>
      <LogLines
        log={{ ...log, lines: log.lines.slice(-lines) }}
        label={`Last output of ${role || job}`}
        empty="No output was recorded."
      />
    </Stack>
  );
}

/** For an alert's subject, such as `role:web`, or the path of its page. Other subjects have no output. */
export function LastOutputOf({ subject, ...options }: { subject: string } & Pick<Props, 'lines'>) {
  const [, kind, name] = /^\/?(role|job)(?::|s\/)([^/?:]+)$/.exec(subject) ?? [];
  return kind ? <LastOutput key={subject} {...{ [kind]: name }} {...options} /> : null;
}

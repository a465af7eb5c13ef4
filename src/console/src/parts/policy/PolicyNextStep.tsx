import { Group, Stack, Text } from '@mantine/core';
import { path } from '../../api/client';
import { useGet } from '../../api/hooks';
import { touches } from '../../api/jobs';
import type { Policy, PolicyStatusInfo } from '../../api/management';
import { Act } from '../Act';
import { LastOutput } from '../logs/LastOutput';
import { PolicyReason } from '../PolicyStatus';
import { Link } from '../router';
import { RunNow } from '../RunNow';
import { toneOf } from '../tone';

const nextSteps: Record<Exclude<PolicyStatusInfo['status'], 'active'>, string> = {
  suspended: 'No job of this policy runs. To resume, edit the policy and turn off “Suspend all jobs of this policy”.',
  unreachable: 'Check the vault’s storage and connection. Then test the vault on its page.',
  failed: 'Fix the cause, then run the job again.',
  blocked: 'Fix the cause. The job then starts by itself.',
  retrying: 'Fix the cause. The job retries by itself, or you can run it now.',
  paused: 'Resume the job, or start it if it is disabled.',
  missed: 'Back up now, and check that the node is up at the scheduled time.',
  incomplete: 'The job’s log names the files. Make them readable or exclude them, then run the job again.',
  unknown: 'Edit the policy, or restore what it names.',
};

interface Props {
  policy: Policy;
  status: PolicyStatusInfo;
}

/** Why a policy does not work, with the next step and the controls for it. */
export function PolicyNextStep({ policy, status }: Props) {
  if (status.status === 'active') return <PolicyReason of={status} size="sm" />;
  const isAboutVault = !status.job && !status.fleet && ['unreachable', 'failed'].includes(status.status);
  const vaults = [...(policy.vaults ?? []), ...(policy.copies ?? []).map(({ vault }) => vault)];
  return (
    <section className={`note tone-${toneOf(status.status)}`} aria-label="Problem">
      <Stack gap={6} style={{ overflowWrap: 'anywhere' }}>
        {status.reason && (
          <Text size="sm" fw={600}>
            {status.reason}
          </Text>
        )}
        <Text size="sm">Next step: {nextSteps[status.status]}</Text>
        <Group gap="sm">
          {status.job && <JobControls name={status.job} />}
          {status.fleet && !status.job && <Link to="/fleet">Open the fleet</Link>}
          {isAboutVault &&
            vaults.map((vault) => (
              <Link key={vault} to={path`/vaults/${vault}`}>
                Open vault {vault}
              </Link>
            ))}
        </Group>
      </Stack>
      {status.job && <LastOutput key={status.job} job={status.job} lines={8} />}
    </section>
  );
}

function JobControls({ name }: { name: string }) {
  const { data, isPlaceholderData } = useGet('/jobs/{job}', { job: name }, 5_000);
  const job = isPlaceholderData ? undefined : data?.job;
  return (
    <>
      {job?.status === 'paused' && (
        <Act needs="POST /jobs/{job}/resume" params={{ job: name }} touches={touches}>
          Resume
        </Act>
      )}
      {job && ['scheduled', 'idle', 'retrying'].includes(job.status ?? '') && <RunNow job={job} />}
      <Link to={path`/jobs/${name}`}>Show job</Link>
    </>
  );
}

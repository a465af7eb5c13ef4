import { Button, type ButtonProps } from '@mantine/core';
import { useState } from 'react';
import { executed } from '../api/acts';
import { useCan } from '../api/features';
import { invalidate, queries } from '../api/hooks';
import type { Policy, PolicyPreview } from '../api/management';
import { sentenceOf } from '../api/problem';
import { call } from '../api/world';
import { count } from './format';
import { tell } from './toasts';

/** Requests a run of each backup job of a policy, and reports the result. */
export async function startBackups({ jobs }: PolicyPreview, problem = 'The policy has no backup jobs.'): Promise<void> {
  const backups = jobs.filter((job) => job.purpose === 'backup');
  try {
    const warnings: string[] = [];
    for (const { name } of backups) {
      const warning = executed(await call('POST /jobs/{job}/run', { params: { job: name } }))?.warning;
      if (warning) warnings.push(warning);
    }
    const requested = `Requested ${count(backups.length, 'backup')}.`;
    if (backups.length === 0) tell(problem, 'bad');
    else if (warnings.length > 1) tell(`${requested} ${warnings.length} wait for paused or disabled jobs.`, 'warn');
    else tell([requested, ...warnings].join(' '), warnings.length > 0 ? 'warn' : 'ok');
  } catch (error) {
    tell(sentenceOf(error), 'bad');
  }
  for (const path of ['/jobs', '/operations']) void invalidate(queries, path);
}

export function BackUpNow({ policy, ...button }: { policy: Policy } & ButtonProps) {
  const can = useCan();
  const [busy, setBusy] = useState(false);
  // Fleet machines are started on their own pages.
  if (!policy.things?.length) return null;
  if (policy.suspended || !can('POST /jobs/{job}/run') || !can('POST /policies/{name}/preview')) return null;
  const start = () => {
    setBusy(true);
    call('POST /policies/{name}/preview', { params: { name: policy.name }, body: policy })
      .then((preview) => startBackups(preview, preview.problems[0]?.message))
      .catch((error: unknown) => tell(sentenceOf(error), 'bad'))
      .finally(() => setBusy(false));
  };
  return (
    <Button variant="default" loading={busy} onClick={start} {...button}>
      Back up now
    </Button>
  );
}

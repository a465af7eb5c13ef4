import { Button, type ButtonProps } from '@mantine/core';
import { useState } from 'react';
import { executed } from '../api/acts';
import { useCan } from '../api/features';
import { invalidate, queries } from '../api/hooks';
import type { Policy } from '../api/management';
import { sentenceOf } from '../api/problem';
import { call } from '../api/world';
import { count } from './format';
import { tell } from './toasts';

/** Requests a run of each backup job of a policy, and reports the result. */
export async function startBackups(name: string): Promise<void> {
  try {
    const result = executed(await call('POST /policies/{name}/run', { params: { name } }));
    if (!result) return;
    const [first, ...others] = result.runs.filter((run) => run.warning);
    const warnings = [
      ...(first ? [`${first.displayName}: ${first.warning}`] : []),
      ...(others.length > 0 ? [`${count(others.length, 'other backup')} did not start either.`] : []),
      ...result.warnings,
    ];
    tell([result.message, ...warnings].join(' '), warnings.length > 0 ? 'warn' : 'ok');
  } catch (error) {
    tell(sentenceOf(error), 'bad');
  }
  for (const path of ['/jobs', '/operations', '/policy-status']) void invalidate(queries, path);
}

export function BackUpNow({ policy, ...button }: { policy: Policy } & ButtonProps) {
  const can = useCan();
  const [busy, setBusy] = useState(false);
  // Fleet machines are started on their own pages.
  if (!policy.things?.length) return null;
  if (policy.suspended || !can('POST /policies/{name}/run')) return null;
  const start = () => {
    setBusy(true);
    void startBackups(policy.name).finally(() => setBusy(false));
  };
  return (
    <Button variant="default" loading={busy} onClick={start} {...button}>
      Back up now
    </Button>
  );
}

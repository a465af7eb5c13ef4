import { Button, Group, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import type { UnfinishedRecovery } from '../../../generated/api';
import { executed } from '../../api/acts';
import { path } from '../../api/client';
import { useChange, useGet } from '../../api/hooks';
import { State } from '../Badge';
import { ConfirmDialog } from '../ConfirmDialog';
import { NodeLink } from '../ConsoleLink';
import { DataTable, type Column } from '../DataTable';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { go } from '../router';
import { When } from '../When';
import { recoveryState } from './recoveryState';

/** Each refresh starts a process on every member. */
const refreshMs = 15_000;

function progressOf({ plan: { steps } }: UnfinishedRecovery) {
  const next = steps.findIndex(({ done }) => !done);
  return next < 0 ? 'All steps are done.' : `Step ${next + 1} of ${steps.length}: ${steps[next]?.description ?? ''}`;
}

/** Shows nothing while every node answers and none has an unfinished recovery. */
export function UnfinishedRecoveries({ onResume }: { onResume?: (recovery: UnfinishedRecovery) => void }) {
  const { data, error } = useGet('/disaster-recovery/unfinished', undefined, refreshMs);
  const [givingUp, setGivingUp] = useState<UnfinishedRecovery>();
  const { recoveries = [], warnings = [] } = data ?? {};
  const columns: Column<UnfinishedRecovery>[] = [
    {
      title: 'State',
      look: 'tight',
      cell: (row) => <State of={row.running ? 'running' : 'failed'} text={recoveryState(row)} />,
    },
    { title: 'Recovery', cell: (row) => row.plan.title },
    { title: 'Node', look: 'tight', cell: (row) => <NodeLink name={row.node} /> },
    { title: 'Started', look: 'tight', cell: (row) => <When at={row.started} /> },
    {
      title: 'Progress',
      look: 'wide',
      cell: (row) => (
        <>
          <div>{progressOf(row)}</div>
          {row.error}
        </>
      ),
    },
    {
      title: '',
      cell: (row) =>
        !row.running && (
          <Group gap={6} wrap="nowrap">
            <Button size="compact-xs" disabled={!onResume} onClick={() => onResume?.(row)}>
              Resume…
            </Button>
            <Button size="compact-xs" variant="default" onClick={() => setGivingUp(row)}>
              Give up…
            </Button>
          </Group>
        ),
    },
  ];
  return (
    <>
      <ProblemNote error={error} />
      {recoveries.length + warnings.length > 0 && (
        <Panel title="Unfinished recoveries" flush>
          <DataTable
            label="Unfinished recoveries"
            rows={recoveries}
            rowKey={(row) => row.id}
            columns={columns}
            empty="None on the nodes that answered."
          />
          {warnings.length > 0 && (
            <Stack gap={2} p="sm">
              {warnings.map((warning) => (
                <Text key={warning} size="sm" c="dimmed">
                  {warning}
                </Text>
              ))}
            </Stack>
          )}
        </Panel>
      )}
      {givingUp && <GiveUpDialog recovery={givingUp} onClose={() => setGivingUp(undefined)} />}
    </>
  );
}

function GiveUpDialog({ recovery, onClose }: { recovery: UnfinishedRecovery; onClose: () => void }) {
  const cancel = useChange('POST /disaster-recovery/cancel', ['/operations', '/jobs', '/disaster-recovery/unfinished']);
  const submit = async () => {
    const started = executed(await cancel.mutateAsync({ body: { node: recovery.node, id: recovery.id } }));
    if (started) go(path`/operations/${started.operation}`);
  };
  return (
    <ConfirmDialog
      title={`${recovery.plan.title}: give up?`}
      verb="Give up"
      danger
      onConfirm={submit}
      onClose={onClose}
    >
      <Text size="sm">
        {recovery.plan.cancelEffect ?? 'What the recovery has written is not undone.'} It cannot be resumed afterwards.
        Roles that it stopped may stay offline; the result says which.
      </Text>
    </ConfirmDialog>
  );
}

import { Button, Group, List, Text } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { useSecondPerson, waits } from '../../api/acts';
import { path } from '../../api/client';
import { call } from '../../api/world';
import { State } from '../Badge';
import { ConfirmDialog } from '../ConfirmDialog';
import { DataTable } from '../DataTable';
import { PlanView } from '../disaster/PlanView';
import { newRoleDraft, saveDraft } from '../drafts';
import { withLabels, type LabelOf } from '../fieldLabels';
import { CommandText } from '../fleet/CommandText';
import { bytes } from '../format';
import { ProblemNote } from '../ProblemNote';
import { go, setQuery } from '../router';
import { tell } from '../toasts';
import { told } from '../told';
import type { Backup, Method } from './draft';
import type { Plan } from './plan';
import { startedPlans } from './Result';

const actions: Record<string, string> = { update: 'Overwrite', keep: 'Same content' };
const verbs: Partial<Record<Method, string>> = {
  vm: 'Start VM',
  iscsi: 'Start iSCSI',
  mount: 'Mount',
  export: 'Export',
};

/** A fleet restore has no ID before the machine begins it, so it is the first one after this time of the server. */
async function lastRunOf(name: string): Promise<number> {
  const { runs } = await call('GET /fleet/machines/{name}', { params: { name } });
  return Math.max(0, ...runs.map(({ started }) => Date.parse(started)));
}

async function startAndFollow(plan: Plan, backup: Backup, reason: string) {
  const after = plan.fleet && (await lastRunOf(backup.store));
  const page = window.location.href;
  const answer = await plan.start(reason);
  const hasLeft = window.location.href !== page;
  if (hasLeft || waits(answer)) told(answer, 'Restore started.');
  if (hasLeft) return;
  if (waits(answer)) go('/approvals');
  else if ('operation' in answer) {
    startedPlans.set(String(answer.operation), plan);
    if (plan.role) saveDraft(newRoleDraft(String(answer.operation)), plan.role);
    setQuery({ run: String(answer.operation) });
  } else if ('recovery' in answer) go(path`/recoveries/${String(answer.recovery)}`);
  else setQuery({ after: String(after) });
}

export function Preview({
  plan,
  backup,
  method,
  labelOf,
}: {
  plan: Plan;
  backup: Backup;
  method: Method;
  labelOf: LabelOf;
}) {
  const [confirming, setConfirming] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  const start = useMutation({
    // The user may have edited the form or left, which removes the note below.
    onError: (error) => button.current ?? tell(error.message, 'bad'),
    mutationFn: (reason: string) => startAndFollow(plan, backup, reason),
  });
  const secondPerson = useSecondPerson()('POST /restores') && !['mount', 'vm', 'iscsi'].includes(method);
  const { overwrites, recovery, fleet } = plan;
  const verb = verbs[method] ?? 'Restore';
  const asks = secondPerson || overwrites !== undefined;
  const effect = (
    <div className={`note tone-${overwrites ? 'bad' : 'ok'}`} style={{ overflowWrap: 'anywhere' }}>
      <Text size="sm" fw={600}>
        {plan.summary}
      </Text>
      <Text size="sm">{overwrites?.text ?? 'Nothing is overwritten.'}</Text>
    </div>
  );
  return (
    <>
      {effect}
      {plan.notes?.map((note) => (
        <Text key={note} size="sm">
          {withLabels(note, labelOf)}
        </Text>
      ))}
      {recovery && <PlanView {...recovery} labelOf={labelOf} />}
      {plan.changes && (
        <div className="restore-list short">
          <DataTable
            label="Planned changes"
            rows={plan.changes}
            rowKey={(row) => row.path}
            empty="No files."
            columns={[
              {
                title: 'Change',
                look: 'tight',
                cell: ({ action }) => (
                  <State of={action} tone={action === 'update' ? 'bad' : 'calm'} text={actions[action]} />
                ),
              },
              { title: 'Path', cell: (row) => <bdi className="mono">{row.path}</bdi> },
              { title: 'Written', look: 'right', cell: (row) => bytes(row.size) },
            ]}
          />
        </div>
      )}
      {fleet && (
        <details>
          <summary>Restore with a command instead</summary>
          <Text size="sm" fw={600} my="xs">
            On {backup.store}
          </Text>
          <CommandText text={fleet.onMachine} />
          <Text size="sm" fw={600} my="xs">
            On a machine that replaces it
          </Text>
          <List type="ordered" size="sm">
            {fleet.onReplacement.map((step) => (
              <List.Item key={step}>
                <pre className="diff">{step}</pre>
              </List.Item>
            ))}
          </List>
        </details>
      )}
      {!confirming && <ProblemNote error={start.error} labelOf={labelOf} />}
      <Group>
        <Button
          ref={button}
          color={overwrites && 'red.8'}
          disabled={Boolean(recovery?.plan.blockers.length)}
          loading={start.isPending}
          onClick={() => (asks ? setConfirming(true) : start.mutate(''))}
        >
          {asks ? `${verb}…` : verb}
        </Button>
      </Group>
      {confirming && (
        <ConfirmDialog
          title={overwrites ? 'Overwrite existing data?' : verb}
          verb={verb}
          typed={overwrites?.typed}
          secondPerson={secondPerson}
          onConfirm={start.mutateAsync}
          onClose={() => setConfirming(false)}
        >
          {effect}
        </ConfirmDialog>
      )}
    </>
  );
}

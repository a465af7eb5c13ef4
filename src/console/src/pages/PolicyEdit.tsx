import { Alert, Button, Group, Loader, Stack, Tabs, Text } from '@mantine/core';
import { useEffect, useState } from 'react';
import { executed } from '../api/acts';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useChange, useGet, useList } from '../api/hooks';
import type { Policy, PolicyPreview } from '../api/management';
import { touches } from '../api/policies';
import { call } from '../api/world';
import { startBackups } from '../parts/BackUpNow';
import { State } from '../parts/Badge';
import { ConfirmDialog } from '../parts/ConfirmDialog';
import { DataTable } from '../parts/DataTable';
import { TextDiff } from '../parts/Diff';
import { hasDraft, policyDraftKey, useDraft } from '../parts/drafts';
import { suggestedFleetPolicy } from '../parts/fleet/fleetItems';
import { count, some, words } from '../parts/format';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { AbandonedHistories } from '../parts/retention/AbandonedHistories';
import { ExpirySummary } from '../parts/retention/ExpirySummary';
import { PolicyActions } from '../parts/retention/PolicyActions';
import { PolicyNotes } from '../parts/retention/PolicyNotes';
import { isLoss } from '../parts/retention/retentionText';
import { go, usePlace } from '../parts/router';
import { told } from '../parts/told';
import { suggestedPolicy } from './policyDefaults';
import { policyFieldLabel } from './policyFields';
import { PolicyForm } from './PolicyForm';
import { identityProblem, toRequest } from './policyIdentity';
import { PolicyYaml } from './PolicyYaml';
import { termFor } from '../parts/terms';

const titleOf = (name?: string | null) => (name ? `Edit ${name}` : 'New policy');
const trailOf = (name?: string | null) => [
  { to: '/policies', text: 'Policies' },
  ...(name ? [{ to: path`/policies/${name}`, text: name }] : []),
];

/** Makes or changes a policy, with what it would do shown before it is applied. */
export function PolicyEdit({ policy: name }: { policy?: string }) {
  const there = useGet(name ? '/policies/{name}' : null, { name: name ?? '' });
  const isFirst = usePlace().query.get('first') === 'true';
  const machines = usePlace().query.get('fleet');
  const inventory = useGet('/inventory');
  const vaults = useList('/vaults');
  const policies = useList(name ? null : '/policies');
  if (name ? !there.data : inventory.isPending || policies.pending || vaults.pending)
    return <PageFrame title={titleOf(name)} trail={trailOf(name)}><ProblemNote error={there.error} /></PageFrame>;
  const start = name && there.data ? there.data : machines ? suggestedFleetPolicy(machines) : suggestedPolicy(isFirst || policies.items.length === 0 ? 'daily' : '', inventory.data?.account, vaults.items);
  const back = name ? path`/policies/${name}` : isFirst ? '/' : machines ? '/fleet' : '/policies';
  return <Editor key={name} name={name ?? null} start={start} back={back} />;
}

function Editor({ name, start, back }: { name: string | null; start: Policy; back: string }) {
  const can = useCan();
  const key = policyDraftKey(name ?? (start.fleet ? ' new fleet' : ' new'));
  const [drafted] = useState(() => hasDraft(key));
  const [policy, setPolicy, clear] = useDraft(key, start);
  const preview = usePreview(policy);
  const labelOf = (field: string) => policyFieldLabel(field, policy);
  const apply = useChange('PUT /policies/{name}', touches);
  const may = can('PUT /policies/{name}');
  const wrong = (preview.answer?.problems.length ?? 0) > 0;
  const [yamlPending, setYamlPending] = useState(false);
  const misnamed = name === null ? null : identityProblem(policy, start);
  const blocked = !policy.name || wrong || misnamed !== null || yamlPending || preview.error !== null;
  const losses = preview.answer?.retention?.filter(isLoss) ?? [];
  const [asking, setAsking] = useState<{ backUp: boolean } | null>(null);
  const leave = (to = back) => { clear(); go(to); };
  const save = async (backUp: boolean) => {
    const body = toRequest(policy, name === null ? null : start);
    const answer = await apply.mutateAsync({ params: { name: policy.name }, body });
    told(answer, `Policy ${policy.name} applied.`);
    if (backUp && executed(answer)) await startBackups(policy.name);
    leave();
  };
  // Leaving a field can change the policy, so a click waits for the preview of what it would apply.
  const [clicked, setClicked] = useState<{ backUp: boolean } | null>(null);
  const submit = (backUp: boolean) => setClicked({ backUp });
  useEffect(() => {
    if (!clicked || preview.busy) return;
    setClicked(null);
    if (blocked) return;
    if (losses.length > 0) setAsking(clicked);
    else save(clicked.backUp).catch(() => undefined);
  });
  const buttonState = { disabled: blocked, loading: apply.isPending || clicked !== null };
  return (
    <PageFrame title={titleOf(name)} trail={trailOf(name)}
      lead={drafted ? 'This draft has not been applied.' : undefined}
      actions={name && <PolicyActions name={name} draftName={policy.name} hasDraft={hasDraft(key)} onLeave={leave} />}>
      <div className="panel">
        <Tabs defaultValue="form" keepMounted={false}>
          <Tabs.List><Tabs.Tab value="form">Form</Tabs.Tab>{can('POST /policy-yaml/format') && <Tabs.Tab value="text">YAML</Tabs.Tab>}</Tabs.List>
          <Tabs.Panel value="form" p="md"><PolicyForm policy={policy} onChange={setPolicy} fixedName={name !== null} isFirst={name === null && start.name !== ''} problems={preview.answer?.problems ?? []} readOnly={!may} /></Tabs.Panel>
          <Tabs.Panel value="text" p="md"><PolicyYaml policy={policy} onChange={setPolicy} onPending={setYamlPending} /></Tabs.Panel>
        </Tabs>
      </div>
      {misnamed
        ? <Alert color="red" variant="outline" p="sm">{misnamed}</Alert>
        : <Preview of={preview} labelOf={labelOf} />}
      {asking && (
        <ConfirmDialog title={`Apply ${policy.name} and expire snapshots?`} verb="Apply" danger
          onConfirm={() => save(asking.backUp)} onClose={() => setAsking(null)}>
          <ExpirySummary reports={losses} />
          <Text size="sm">The next prune removes them.</Text>
        </ConfirmDialog>
      )}
      {may && (
        <>
          <ProblemNote error={apply.error} labelOf={labelOf} />
          <Group justify="flex-end" gap="xs">
            <Button variant="subtle" color="gray" onClick={() => leave()}>Discard</Button>
            <Button variant={name || !policy.things?.length ? 'filled' : 'default'} {...buttonState}
              onClick={() => submit(false)}>Apply</Button>
            {!name && !policy.suspended && !!policy.things?.length && (
              <Button {...buttonState} onClick={() => submit(true)}>Apply and back up now</Button>
            )}
          </Group>
        </>
      )}
    </PageFrame>
  );
}

interface PreviewState {
  answer: PolicyPreview | null;
  error: unknown;
  busy: boolean;
}

/** Asks the service what a policy would do, a moment after the last change. */
function usePreview(policy: Policy): PreviewState {
  const can = useCan();
  const offered = can('POST /policies/{name}/preview');
  const [state, setState] = useState<PreviewState & { of: string }>({ of: '', answer: null, error: null, busy: false });
  const text = JSON.stringify(policy);
  useEffect(() => {
    if (!offered || !policy.name) return;
    const stop = new AbortController();
    const timer = setTimeout(() => {
      call('POST /policies/{name}/preview', { params: { name: policy.name }, body: JSON.parse(text) as Policy, signal: stop.signal, patienceMs: 10_000 })
        .then(answer => setState({ of: text, answer, error: null, busy: false }), (error: unknown) => { if (!stop.signal.aborted) setState(before => ({ ...before, of: text, error, busy: false })); });
    }, 500);
    return () => { clearTimeout(timer); stop.abort(); };
  }, [text, policy.name, offered]);
  return { ...state, busy: offered && policy.name !== '' && state.of !== text };
}

function describeJob({ name, purpose, thing }: PolicyPreview['jobs'][number]): string {
  const item = thing?.replace(/^tree:/, '').replace(/@role\/([^@/]+)$/, ' with role $1')
    .replace(/@([^@/]+)$/, ' on $1');
  return purpose ? [words(termFor(purpose)), item].filter(Boolean).join(' of ') : name;
}

function Preview({ of, labelOf }: { of: PreviewState; labelOf: (field: string) => string | undefined }) {
  const { answer, error, busy } = of;
  const onlyCreates = !!answer?.jobs.length && answer.jobs.every(job => job.action === 'create');
  if (!answer && !error && !busy) return null;
  return (
    <Panel title="Preview" actions={busy && <Loader size={14} role="status" aria-label="Loading preview" />}>
      <Stack gap="sm" aria-live="polite">
        <ProblemNote error={error} />
        <PolicyNotes of={answer} labelOf={labelOf} />
        {answer?.size && <Text size="sm">{answer.size.summary.join(' ')}</Text>}
        <AbandonedHistories reports={answer?.retention} />
        {answer && answer.jobs.length > 0 && (
          <div className="panel">
            <DataTable label="Policy jobs" rows={answer.jobs} rowKey={row => row.name} columns={[
              { title: 'Job', cell: row => <span title={row.name}>{describeJob(row)}</span> },
              { title: 'Change', cell: row => <State of={row.action ?? 'same'} tone={row.action === 'remove' ? 'bad' : row.action === 'add' || row.action === 'create' ? 'ok' : 'busy'} plain />, look: 'tight' },
              { title: 'Vault', cell: row => row.vault ?? '–' },
            ]} />
          </div>
        )}
        {answer?.fleet?.map(({ item, machines }) => <Text key={item} size="sm">Fleet item <b>{item}</b> matches {machines ? `${count(machines.length, 'machine')}${machines.length > 0 ? `: ${some(machines, 20)}` : ''}` : 'unknown machines'}.</Text>)}
        {answer?.diff && !onlyCreates && <TextDiff text={answer.diff} label="Differences" />}
        {answer && answer.problems.length === 0 && answer.jobs.length === 0 && !answer.diff && !answer.fleet && <Text size="sm" c="dimmed">No changes.</Text>}
      </Stack>
    </Panel>
  );
}

import { Button, Group, Loader, MultiSelect, Select, Stack, Stepper, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { path } from '../api/client';
import { useChange, useGet } from '../api/hooks';
import { Diff } from '../parts/Diff';
import { DataTable } from '../parts/DataTable';
import { useDraft, hasDraft, newRoleDraft } from '../parts/drafts';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { ResourceForm } from '../parts/ResourceForm';
import { go, usePlace } from '../parts/router';
import { told } from '../parts/told';
import { useApplyDryRun } from '../parts/useApplyDryRun';
import { useCluster } from '../parts/useCluster';
import { YamlEditor } from '../parts/YamlEditor';
import { emptyRole, readRole, withKey, withName, withoutResource, withResource } from './roleDraft';

/** Makes or changes a role, step by step: place, resources, summary. The declaration is what is edited; each step is a view of it. */
export function RoleEdit({ role }: { role?: string }) {
  const there = useGet(role && !hasDraft(`role.${role}`) ? '/roles/{role}' : null, { role: role ?? '' });
  const start = role ? there.data?.declaration : emptyRole;
  const trail = [{ to: '/roles', text: 'Roles' }, ...(role ? [{ to: path`/roles/${role}`, text: role }] : [])];
  const title = role ? `Edit ${role}` : 'New role';
  if (role && !hasDraft(`role.${role}`) && start === undefined) return <PageFrame title={title} trail={trail}><ProblemNote error={there.error} /></PageFrame>;
  return <PageFrame title={title} trail={trail} lead="Changes take effect when you apply them in the last step."><Steps role={role ?? null} start={start ?? emptyRole} /></PageFrame>;
}

function Steps({ role, start }: { role: string | null; start: string }) {
  const prepared = usePlace().query.get('draft');
  const [text, setText, clear] = useDraft(role ? `role.${role}` : newRoleDraft(prepared), start);
  const [step, setStep] = useState(prepared ? 2 : 0);
  const draft = readRole(text);
  const nodes = useCluster().data?.nodes.filter(node => node.kind === 'member').map(node => node.name) ?? [];
  const leave = (to: string) => { clear(); go(to); };
  return (
    <Panel title="Role configuration">
      <Stepper active={step} onStepClick={setStep} size="xs" mb="md">
        <Stepper.Step label="Name and nodes" />
        <Stepper.Step label="Resources" />
        <Stepper.Step label="Summary" />
      </Stepper>
      {step < 2 && draft === null && <Text size="sm">This configuration can only be edited as YAML, in the last step.</Text>}
      {step === 0 && draft && (
        <Stack gap="sm" maw={560}>
          <TextInput label="Name" required value={draft.name} readOnly={role !== null} onChange={event => setText(withName(text, event.currentTarget.value))} description="Lower-case letters, digits and hyphens." spellCheck={false} />
          <MultiSelect label="Preferred owners" description="In order of preference." data={nodes} value={draft.preferred} onChange={value => setText(withKey(text, 'preferred-owners', value))} />
          <MultiSelect label="Possible owners" description="Leave empty to allow all members." data={nodes} value={draft.possible} onChange={value => setText(withKey(text, 'possible-owners', value))} />
          <Select label="Mode" data={[{ value: 'single', label: 'Run on one node at a time' }, { value: 'everywhere', label: 'Run on all possible owners' }]} value={draft.mode} onChange={value => setText(withKey(text, 'mode', value ?? 'single', 'single'))} />
          <Select label="Failback" data={[...new Set(['never', 'at-once', 'when-idle', 'ask', draft.failback])]} value={draft.failback} onChange={value => setText(withKey(text, 'failback', value ?? 'never', 'never'))} />
        </Stack>
      )}
      {step === 1 && draft && <Resources text={text} setText={setText} />}
      {step === 2 && <Summary text={text} setText={setText} applied={() => leave(path`/roles/${draft?.name ?? role ?? ''}`)} />}
      <Group justify="space-between" mt="md">
        <Button variant="subtle" color="gray" onClick={() => leave(role ? path`/roles/${role}` : '/roles')}>Discard</Button>
        <Group gap="xs">
          {step > 0 && <Button variant="default" onClick={() => setStep(step - 1)}>Back</Button>}
          {step < 2 && <Button onClick={() => setStep(step + 1)}>Next</Button>}
        </Group>
      </Group>
    </Panel>
  );
}

function Resources({ text, setText }: { text: string; setText: (text: string) => void }) {
  const [adding, setAdding] = useState(false);
  const resources = readRole(text)?.resources ?? [];
  return (
    <Stack gap="sm">
      <div className="panel">
        <DataTable label="Resources" rows={resources} rowKey={row => row.name} empty="No resources yet. Add at least one." columns={[
          { title: 'Resource', cell: row => row.name },
          { title: 'Type', cell: row => row.type },
          { title: 'Depends on', cell: row => row.dependsOn.join(', ') },
          { title: '', cell: row => <Button size="compact-xs" variant="default" aria-label={`Remove ${row.name}`} onClick={() => setText(withoutResource(text, row.name))}>Remove</Button> },
        ]} />
      </div>
      {adding
        ? <div className="panel"><div className="inside"><ResourceForm others={resources.map(item => item.name)} onCancel={() => setAdding(false)} onAdd={(name, properties) => { setText(withResource(text, name, properties)); setAdding(false); }} /></div></div>
        : <Group><Button variant="default" onClick={() => setAdding(true)}>Add resource…</Button></Group>}
    </Stack>
  );
}

/** The text as it will be applied, and what it would change: asked anew after each change of the text. */
export function Summary({ text, setText, applied }: { text: string; setText: (text: string) => void; applied: () => void }) {
  const fresh = useApplyDryRun(text);
  const apply = useChange('POST /apply', ['/cluster', '/roles', '/jobs', '/overview']);
  const submit = () =>
    apply.mutateAsync({ body: text })
      .then(answer => { told(answer, 'Applied.'); applied(); }, () => undefined);
  return (
    <Stack gap="sm">
      <YamlEditor label="Configuration" value={text} onChange={setText} />
      <div aria-live="polite">
        <Text size="sm" fw={600} mb={6}>Preview {!fresh && <Loader size={12} role="status" aria-label="Loading preview" />}</Text>
        {fresh?.error !== undefined && <ProblemNote error={fresh.error} />}
        {fresh?.answer && <Diff changes={fresh.answer.changes} />}
      </div>
      <ProblemNote error={apply.error} />
      <Group justify="flex-end"><Button disabled={!fresh?.answer} loading={apply.isPending} onClick={() => void submit()}>Apply</Button></Group>
    </Stack>
  );
}

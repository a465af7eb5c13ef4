import { Button, Group, SimpleGrid, Stack, TextInput } from '@mantine/core';
import type { NodeSettingsAnswer } from '../api/cluster';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useChange, useGet } from '../api/hooks';
import { useDraft } from './drafts';
import { formOf, mistakesOf, placeholderOf, settingsOf, type NodeSettingsForm } from './nodeSettings';
import { Panel } from './Panel';
import { ProblemNote } from './ProblemNote';
import { told } from './told';

const fields: [keyof NodeSettingsForm, string, string][] = [
  ['description', 'Description', 'For example, its location or purpose.'],
  ['jobs', 'Concurrent jobs', 'Further jobs wait until a run finishes.'],
  ['bandwidth', 'Bandwidth limit per run', 'Per second in each direction, such as 10MiB. New runs use the lower of this and the job’s limit.'],
  ['diskFreePercent', 'Minimum free disk space (%)', 'The node is unhealthy if its state disk has less. The default applies only below 1 GiB.'],
  ['memoryFreePercent', 'Minimum free memory (%)', 'The node is unhealthy if it has less. The default applies only below 256 MiB.'],
  ['storeMilliseconds', 'Maximum lease renewal time (ms)', 'The node is unhealthy if renewals take longer. The default and maximum is half the lease.'],
  ['secondAddress', 'Second address', 'The node’s IP address on a second network. Set on every node, it keeps roles running while the cluster network is down.'],
  ['vote', 'Vote', 'Enter never to exclude the node from voting, for example at a remote site.'],
  ['power', 'Fence device', 'The fence agent and options used for disks with fence: power. To set its password: holdfast node set NODE powerPassword=-'],
];

/** What a node is set to. */
export function NodeSettings({ node }: { node: string }) {
  const { data, error } = useGet('/nodes/{node}/settings', { node });
  return (
    <Panel title="Settings">
      {data?.node === node ? <Form key={`${node} ${JSON.stringify(data)}`} answer={data} /> : <ProblemNote error={error} />}
    </Panel>
  );
}

function Form({ answer }: { answer: NodeSettingsAnswer }) {
  const can = useCan();
  const start = formOf(answer.settings);
  // What was typed goes on from what it was typed over: who changed it meanwhile is not undone by it.
  const revision = answer.settings.revision ?? null;
  const [draft, setDraft, clear] = useDraft(`settings.of-node.${answer.node}`, { form: start, revision });
  const form = { ...start, ...draft.form }; // A draft of an older build may lack some of it.
  const set = (next: typeof start) => setDraft(before => ({ ...before, form: next }));
  const at = path`/nodes/${answer.node}/settings`;
  const save = useChange('PUT /nodes/{node}/settings', [at, '/nodes', '/cluster']);
  const readOnly = !can('PUT /nodes/{node}/settings');
  const mistakes = mistakesOf(form, answer.defaults);
  const changed = JSON.stringify(form) !== JSON.stringify(start);
  const restart = () => { setDraft({ form: start, revision }); clear(); save.reset(); };
  const submit = () => save.mutateAsync({ params: { node: answer.node }, body: { ...settingsOf(form, answer.names, answer.settings.powerPassword), revision: draft.revision } }).then(done => { if (told(done, 'Settings saved.')) clear(); else restart(); }, () => undefined);
  return (
    <form onSubmit={event => { event.preventDefault(); if (Object.keys(mistakes).length === 0) void submit(); }}>
      <Stack gap="sm">
        <SimpleGrid cols={{ base: 1, md: 3 }} spacing="md">
          {fields.filter(([name]) => answer.names.includes(name)).map(([name, label, description]) => (
            <TextInput key={name} label={label} description={description} placeholder={placeholderOf(name, answer.defaults)} value={form[name]} error={mistakes[name]} readOnly={readOnly}
              inputMode={['description', 'bandwidth', 'power', 'secondAddress', 'vote'].includes(name) ? 'text' : 'numeric'} autoComplete="off" onChange={event => set({ ...form, [name]: event.currentTarget.value })} />
          ))}
        </SimpleGrid>
        <ProblemNote error={save.error} />
        {!readOnly && (
          <Group gap="xs">
            <Button type="submit" disabled={!changed || Object.keys(mistakes).length > 0} loading={save.isPending}>Save</Button>
            {changed && <Button variant="subtle" color="gray" onClick={restart}>Discard</Button>}
          </Group>
        )}
      </Stack>
    </form>
  );
}

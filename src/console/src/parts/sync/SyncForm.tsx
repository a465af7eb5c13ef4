import {
  Button,
  Fieldset,
  Group,
  MultiSelect,
  Select,
  SimpleGrid,
  Stack,
  Switch,
  TagsInput,
  TextInput,
  type TextInputProps,
} from '@mantine/core';
import { useState } from 'react';
import { isJob } from '../../api/cluster';
import { useCluster } from '../useCluster';
import {
  withEndpointName,
  withLocation,
  withNewEndpoint,
  withoutEndpoint,
  withRule,
  withValue,
  type Keys,
  type SyncDraft,
} from './syncDraft';
import { rules } from './syncText';

export interface FormProps {
  draft: SyncDraft;
  edit: (change: (text: string) => string) => void;
}

function Field({ form, keys, ...input }: { form: FormProps; keys: Keys } & Omit<TextInputProps, 'form'>) {
  return (
    <TextInput
      {...input}
      spellCheck={false}
      value={form.draft.text(...keys)}
      onChange={({ currentTarget: { value } }) => form.edit((text) => withValue(text, keys, value))}
    />
  );
}

export function EndpointFields({ isNew, ...form }: FormProps & { isNew: boolean }) {
  const { draft, edit } = form;
  const rule = draft.text('rule');
  return (
    <Stack gap="md">
      <SimpleGrid cols={{ base: 1, sm: 3 }}>
        <Field form={form} keys={['name']} label="Name" required readOnly={!isNew} placeholder="projects" />
        <Select
          label="Rule"
          data={rules.map(({ value, label }) => ({ value, label }))}
          value={rule}
          allowDeselect={false}
          description={rules.find(({ value }) => value === rule)?.effect}
          inputWrapperOrder={['label', 'input', 'description']}
          onChange={(value) => edit((text) => withRule(text, value ?? rule))}
        />
        {rule !== 'multi-way' && (
          <Select
            label="Source"
            required
            data={draft.endpoints}
            value={draft.text('source') || null}
            allowDeselect={false}
            onChange={(value) => edit((text) => withValue(text, ['source'], value ?? ''))}
          />
        )}
      </SimpleGrid>
      {draft.endpoints.map((name, index) => (
        <Endpoint key={index} form={form} name={name} position={index + 1} />
      ))}
      <Group>
        <Button variant="default" onClick={() => edit(withNewEndpoint)}>
          Add endpoint
        </Button>
      </Group>
    </Stack>
  );
}

/** The choices for an endpoint's location, as `node:NAME` and `role:NAME`. */
function useLocations(current: string) {
  const cluster = useCluster().data;
  const item = (kind: string, name: string) => ({
    value: `${kind}:${name}`,
    label: kind === 'role' ? `Role ${name}` : name,
  });
  const nodes = (kind: string) =>
    cluster?.nodes.filter((node) => node.kind === kind).map(({ name }) => item('node', name)) ?? [];
  const roles = cluster?.roles.filter((role) => !isJob(role) && !role.instances) ?? [];
  const groups = [
    { group: 'Members', items: nodes('member') },
    { group: 'Client machines', items: nodes('client') },
    { group: 'Current owner of a role', items: roles.map(({ name }) => item('role', name)) },
  ];
  const isKnown = current === '' || groups.some(({ items }) => items.some(({ value }) => value === current));
  return isKnown ? groups : [...groups, { group: 'Other', items: [{ value: current, label: current }] }];
}

function Endpoint({ form, name, position }: { form: FormProps; name: string; position: number }) {
  const { draft, edit } = form;
  // While it is typed, the name may be empty or equal another, which the document cannot hold.
  const [typed, setTyped] = useState<string | null>(null);
  const [node, role] = [draft.text('endpoints', name, 'node'), draft.text('endpoints', name, 'role')];
  const location = role ? `role:${role}` : node && `node:${node}`;
  const locations = useLocations(location);
  const locate = (value: string) =>
    edit((text) =>
      withLocation(text, name, value.startsWith('role:') ? 'role' : 'node', value.slice(value.indexOf(':') + 1)),
    );
  return (
    <Fieldset legend={`Endpoint ${position}${draft.text('source') === name ? ' (source)' : ''}`}>
      <SimpleGrid cols={{ base: 1, sm: 2, lg: 4 }}>
        <TextInput
          label="Endpoint name"
          required
          spellCheck={false}
          value={typed ?? name}
          error={typed !== name && draft.endpoints.includes(typed ?? '') && 'Another endpoint has this name.'}
          onBlur={() => setTyped(null)}
          onChange={({ currentTarget: { value } }) => {
            setTyped(value);
            edit((text) => withEndpointName(text, name, value));
          }}
        />
        <Select
          label="Machine or role"
          required
          searchable
          allowDeselect={false}
          data={locations}
          value={location || null}
          onChange={(value) => value && locate(value)}
        />
        <Field form={form} keys={['endpoints', name, 'path']} label="Directory" required placeholder="/srv/files" />
        <Field
          form={form}
          keys={['endpoints', name, 'user']}
          label="Run as"
          placeholder={draft.text('user') || 'nobody'}
        />
      </SimpleGrid>
      {draft.endpoints.length > 2 && (
        <Button mt="sm" size="compact-xs" variant="default" onClick={() => edit((text) => withoutEndpoint(text, name))}>
          Remove {name}
        </Button>
      )}
    </Fieldset>
  );
}

export function OptionFields(form: FormProps) {
  const { draft, edit } = form;
  const members =
    useCluster()
      .data?.nodes.filter((node) => node.kind === 'member')
      .map((node) => node.name) ?? [];
  const set = (keys: Keys, value: string | string[]) => edit((text) => withValue(text, keys, value));
  const list = (...keys: Keys) => ({ value: draft.list(...keys), onChange: (value: string[]) => set(keys, value) });
  const [isScheduled, setScheduled] = useState(!['', 'monitor'].includes(draft.text('schedule')));
  const isOn = (key: string, otherwise: boolean) =>
    draft.text(key) ? /^(true|on|yes)$/i.test(draft.text(key)) : otherwise;
  const failback = draft.text('failback') || 'never';
  return (
    <Stack gap="md">
      <Fieldset legend="When and where it runs">
        <SimpleGrid cols={{ base: 1, sm: 3 }}>
          <Select
            label="Mode"
            allowDeselect={false}
            data={[
              { value: 'monitor', label: 'Monitor: sync each change at once' },
              { value: 'schedule', label: 'On a schedule' },
            ]}
            value={isScheduled ? 'schedule' : 'monitor'}
            onChange={(value) => {
              setScheduled(value === 'schedule');
              set(['schedule'], value === 'schedule' ? 'every 1h' : '');
            }}
          />
          <Field
            form={form}
            keys={['schedule']}
            label="Schedule"
            disabled={!isScheduled}
            placeholder="Cron expression, or every 1h"
          />
          <Field form={form} keys={[draft.text('zone') ? 'zone' : 'timezone']} label="Time zone" placeholder="UTC" />
          <MultiSelect label="Preferred nodes" data={members} {...list('placement', 'preferred')} />
          <MultiSelect
            label="Allowed nodes"
            placeholder={draft.list('placement', 'required').length ? '' : 'All members'}
            data={members}
            {...list('placement', 'required')}
          />
          <Select
            label="Failback"
            allowDeselect={false}
            data={[...new Set(['never', 'at-once', failback])]}
            value={failback}
            onChange={(value) => set(['failback'], value && value !== 'never' ? value : '')}
          />
        </SimpleGrid>
      </Fieldset>
      <Fieldset legend="Transfer">
        <SimpleGrid cols={{ base: 1, sm: 3 }}>
          <TagsInput
            label="Exclude"
            description="Patterns, as for backups. Enter adds one."
            placeholder="*.tmp"
            splitChars={[]}
            {...list('exclude')}
          />
          <Field
            form={form}
            keys={['bandwidth']}
            label="Bandwidth limit"
            description="Per second, such as 10MiB."
            placeholder="Unlimited"
          />
          <Field
            form={form}
            keys={['user']}
            label="Default account"
            description="For endpoints without Run as."
            placeholder="nobody"
          />
        </SimpleGrid>
      </Fieldset>
      <Fieldset legend="Safety">
        <Stack gap="sm">
          <Switch
            label="File locking"
            description="A file that is open for writing at one endpoint cannot be opened for writing at the others."
            checked={isOn('locking', false)}
            onChange={(event) => set(['locking'], event.currentTarget.checked ? 'true' : '')}
          />
          <Switch
            label="Brake"
            description="Holds a mass deletion until an administrator confirms it."
            checked={isOn('brake', true)}
            onChange={(event) => set(['brake'], event.currentTarget.checked ? '' : 'off')}
          />
          <SimpleGrid cols={{ base: 1, sm: 3 }}>
            <Field
              form={form}
              keys={['brake', 'max-deletions']}
              label="Deletion limit (files)"
              placeholder="1000"
              disabled={!isOn('brake', true)}
            />
            <Field
              form={form}
              keys={['brake', 'max-percent']}
              label="Change limit (percent)"
              placeholder="50"
              disabled={!isOn('brake', true)}
            />
            <Field form={form} keys={['keep-versions']} label="Keep versions for" placeholder="30d" />
          </SimpleGrid>
        </Stack>
      </Fieldset>
    </Stack>
  );
}

import { Button, Fieldset, Group, Select, SimpleGrid, Stack, TextInput } from '@mantine/core';
import { useState } from 'react';
import { isJob } from '../../api/cluster';
import { FolderInput } from '../FolderInput';
import { useCluster } from '../useCluster';
import { Field, type FormProps } from './Field';
import { withEndpointName, withLocation, withNewEndpoint, withoutEndpoint, withRule, withValue } from './syncDraft';
import { rules } from './syncText';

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
        <FolderInput
          label="Directory"
          required
          placeholder="/srv/files"
          node={node}
          role={role}
          value={draft.text('endpoints', name, 'path')}
          onChange={(path) => edit((text) => withValue(text, ['endpoints', name, 'path'], path))}
        />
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

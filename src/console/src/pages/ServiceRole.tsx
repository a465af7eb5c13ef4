import { Button, Checkbox, Group, MultiSelect, Stack, Text, TextInput } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { stringify } from 'yaml';
import { path } from '../api/client';
import { useChange } from '../api/hooks';
import { call } from '../api/world';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { go } from '../parts/router';
import { told } from '../parts/told';
import { useCluster } from '../parts/useCluster';

const emptyForm = { name: '', service: '', address: '', probe: '', nodes: [] as string[], disable: false };
type Form = typeof emptyForm;

function declarationOf(form: Form, resource: object, command?: string[]): string {
  const address = form.address.trim();
  const probe = form.probe.trim();
  const resources = {
    address: address ? { type: 'ip-address', address } : undefined,
    service: {
      ...resource,
      'depends-on': address ? ['address'] : undefined,
      probes: probe ? [{ tcp: probe }] : command && [{ command }],
    },
  };
  return stringify({
    roles: { [form.name]: { 'possible-owners': form.nodes.length > 0 ? form.nodes : undefined, resources } },
  });
}

/** Creates a role from an installed systemd service, as `holdfast role create --service` does. */
export function ServiceRole() {
  const [form, setForm] = useState(emptyForm);
  const cluster = useCluster().data;
  const inspect = useChange('POST /services/inspect');
  const apply = useChange('POST /apply', ['/cluster', '/roles', '/overview']);
  const found = inspect.data;
  const mustDisable = found !== undefined && found.disableOn.length > 0;
  const isTaken = cluster?.roles.some((role) => role.name === form.name) ?? false;

  const create = useMutation({
    mutationFn: async (unit: string) => {
      if (mustDisable) {
        // A running service is refused, so a stand-in lets the rest be validated before the service is stopped.
        await call('POST /apply', {
          params: { dryRun: true },
          body: declarationOf(form, { type: 'process', command: ['sleep', 'infinity'] }),
        });
        if (!told(await call('POST /services/disable', { body: { service: unit, nodes: form.nodes } }), 'Disabled.'))
          return;
      }
      const proposed = form.probe.trim() ? undefined : found?.commandProbe;
      const service = { type: 'service', service: unit, 'probe-user': proposed?.user };
      const answer = await apply.mutateAsync({ body: declarationOf(form, service, proposed?.command) });
      if (told(answer, `Role ${form.name} was created.`)) go(path`/roles/${form.name}`);
    },
  });

  const set = (change: Partial<Form>) => setForm((before) => ({ ...before, ...change }));
  const setTarget = (change: Partial<Form>) => {
    inspect.reset();
    set({ ...change, disable: false });
  };
  const check = () =>
    inspect.mutate(
      { body: { service: form.service.trim(), nodes: form.nodes } },
      { onSuccess: (answer) => set({ probe: answer.commandProbe ? '' : (answer.probe ?? '') }) },
    );

  return (
    <PageFrame
      title="New role from a service"
      trail={[{ to: '/roles', text: 'Roles' }]}
      lead="The service must be installed and configured on every possible owner."
    >
      <Panel title="Role configuration">
        <Stack gap="sm" maw={560}>
          <TextInput
            label="Name"
            required
            description="Lower-case letters, digits and hyphens."
            error={isTaken && create.isIdle && 'A role with this name already exists.'}
            value={form.name}
            onChange={(event) => set({ name: event.currentTarget.value })}
          />
          <TextInput
            label="Service"
            required
            description="A systemd unit, such as nginx."
            value={form.service}
            onChange={(event) => setTarget({ service: event.currentTarget.value })}
          />
          <TextInput
            label="Virtual address"
            description="An unused address with its prefix length, such as 10.0.0.100/24."
            value={form.address}
            onChange={(event) => set({ address: event.currentTarget.value })}
          />
          <MultiSelect
            label="Possible owners"
            description="Leave empty to allow all members."
            data={cluster?.nodes.filter((node) => node.kind === 'member').map((node) => node.name) ?? []}
            value={form.nodes}
            onChange={(nodes) => setTarget({ nodes })}
          />
          {found && (
            <TextInput
              label="TCP probe"
              description={
                found.commandProbe
                  ? `HOST:PORT. Leave empty to probe with: ${found.commandProbe.command.join(' ')}`
                  : 'HOST:PORT, proposed from the ports that the service listens on. Leave empty for no probe.'
              }
              value={form.probe}
              onChange={(event) => set({ probe: event.currentTarget.value })}
            />
          )}
          {found?.notes.map((note) => (
            <Text key={note} size="sm">
              {note}
            </Text>
          ))}
          {mustDisable && (
            <Checkbox
              label={`Stop and disable ${found.unit} on ${found.disableOn.join(', ')}`}
              checked={form.disable}
              onChange={(event) => set({ disable: event.currentTarget.checked })}
            />
          )}
          <ProblemNote error={inspect.error ?? create.error} />
          <Group justify="flex-end">
            {found ? (
              <Button
                disabled={!form.name || isTaken || (mustDisable && !form.disable)}
                loading={create.isPending}
                onClick={() => create.mutate(found.unit)}
              >
                Create role
              </Button>
            ) : (
              <Button disabled={!form.service.trim()} loading={inspect.isPending} onClick={check}>
                Check nodes
              </Button>
            )}
          </Group>
        </Stack>
      </Panel>
    </PageFrame>
  );
}

import { Group, NumberInput, Radio, SimpleGrid, Textarea, TextInput } from '@mantine/core';
import type { ChangeEvent } from 'react';

export const emptyHost = {
  host: '',
  port: '22',
  user: 'root',
  method: 'password',
  password: '',
  privateKey: '',
  sudoPassword: '',
  kind: 'member',
  node: '',
  address: '',
};

export type HostDraft = typeof emptyHost;

export const requestOf = (draft: HostDraft, hostKey: string) => ({
  user: draft.user.trim(),
  port: Number(draft.port),
  hostKey,
  password: draft.password || null,
  privateKey: draft.method === 'key' ? draft.privateKey : null,
  sudoPassword: draft.sudoPassword || null,
  node: draft.node.trim() || null,
  address: draft.address.trim() || null,
  client: draft.kind === 'client',
  witness: draft.kind === 'witness',
});

export function HostFields({ draft, onChange }: { draft: HostDraft; onChange: (draft: HostDraft) => void }) {
  const field = (key: keyof HostDraft) => ({
    value: draft[key],
    spellCheck: false,
    autoComplete: 'off',
    onChange: (event: ChangeEvent<HTMLInputElement | HTMLTextAreaElement>) =>
      onChange({ ...draft, [key]: event.currentTarget.value }),
  });
  // With "off", browsers would fill in the console's own password and send it to the host.
  const secret = (key: keyof HostDraft) => ({ ...field(key), type: 'password', autoComplete: 'new-password' });
  const withKey = draft.method === 'key';

  return (
    <>
      <SimpleGrid cols={{ base: 1, xs: 3 }}>
        <TextInput label="Host" placeholder="10.0.0.12" required data-autofocus {...field('host')} />
        <NumberInput
          label="SSH port"
          required
          hideControls
          allowDecimal={false}
          value={draft.port}
          onChange={(port) => onChange({ ...draft, port: String(port) })}
        />
        <TextInput label="User" required {...field('user')} />
      </SimpleGrid>
      <Radio.Group
        label="Log in with"
        description="The credentials are used for this deployment and not stored."
        value={draft.method}
        onChange={(method) => onChange({ ...draft, method, password: '' })}
      >
        <Group mt={6}>
          <Radio value="password" label="Password" />
          <Radio value="key" label="Private key" />
        </Group>
      </Radio.Group>
      {withKey && <Textarea label="SSH private key" required rows={4} {...field('privateKey')} />}
      <SimpleGrid cols={{ base: 1, xs: 2 }}>
        <TextInput
          label={withKey ? 'Passphrase (optional)' : 'SSH password'}
          required={!withKey}
          {...secret('password')}
        />
        {draft.user.trim() !== 'root' && (
          <TextInput
            label="sudo password (optional)"
            placeholder={withKey ? undefined : 'The SSH password'}
            {...secret('sudoPassword')}
          />
        )}
      </SimpleGrid>
      <Radio.Group label="Join as" value={draft.kind} onChange={(kind) => onChange({ ...draft, kind })}>
        <Group mt={6}>
          <Radio value="member" label="Member" description="Runs roles" />
          <Radio value="witness" label="Witness" description="Only votes" />
          <Radio
            value="client"
            label="Backup client"
            description="Runs its own jobs; its root can read sealed passwords"
          />
        </Group>
      </Radio.Group>
      <SimpleGrid cols={{ base: 1, xs: 2 }}>
        <TextInput label="Node name (optional)" placeholder="Its host name" {...field('node')} />
        <TextInput label="Cluster address (optional)" placeholder="Detected" {...field('address')} />
      </SimpleGrid>
    </>
  );
}

import { Button, Group, PasswordInput, Select, TextInput } from '@mantine/core';
import { useState } from 'react';
import type { SsoGroup, SsoSettings } from '../../../generated/api';
import { useSecondPerson } from '../../api/acts';
import { useChange } from '../../api/hooks';
import { call } from '../../api/world';
import { ConfirmDialog } from '../ConfirmDialog';
import { showPassword } from '../NewPassword';
import { told } from '../told';

const newGroup: SsoGroup = { name: '', level: 'viewer' };

export function SsoDialog({ present, onClose }: { present: SsoSettings | null; onClose: () => void }) {
  const [fields, setFields] = useState({
    issuer: present?.issuer ?? '',
    clientId: present?.clientId ?? '',
    consoleUrl: present?.consoleUrl ?? window.location.origin,
    groupsClaim: present?.groupsClaim ?? 'groups',
    scopes: (present?.scopes ?? ['profile', 'email']).join(' '),
  });
  const [clientSecret, setClientSecret] = useState('');
  const [groups, setGroups] = useState(present?.groups ?? [newGroup]);
  const change = useChange('PUT /sso', ['/sso', '/session/options', '/tokens']);
  const secondPerson = useSecondPerson()('PUT /sso');
  const keepsSecret = present?.issuer === fields.issuer && present.clientId === fields.clientId;

  const save = async (reason: string) => {
    const { issuer, clientId } = fields;
    if (clientSecret) await call('PUT /sso/secret', { body: { issuer, clientId, clientSecret } });
    const body = { ...fields, scopes: fields.scopes.split(/[\s,]+/).filter(Boolean), groups };
    told(await change.mutateAsync({ body, reason }), 'Saved.');
  };
  const bind = (name: keyof typeof fields) => ({
    value: fields[name],
    spellCheck: false,
    onChange: (event: { currentTarget: HTMLInputElement }) =>
      setFields({ ...fields, [name]: event.currentTarget.value }),
  });
  const edit = (index: number, part: Partial<SsoGroup>) =>
    setGroups(groups.map((group, at) => (at === index ? { ...group, ...part } : group)));

  return (
    <ConfirmDialog title="Single sign-on" verb="Save" secondPerson={secondPerson} onConfirm={save} onClose={onClose}>
      <TextInput
        label="Issuer"
        description="Changing it revokes the sessions and API tokens of all SSO users."
        required
        data-autofocus
        {...bind('issuer')}
      />
      <TextInput label="Client ID" required autoComplete="off" {...bind('clientId')} />
      <PasswordInput
        label="Client secret"
        description={keepsSecret ? 'Leave empty to keep it. A new secret takes effect at once.' : undefined}
        required={!keepsSecret}
        autoComplete="new-password"
        value={clientSecret}
        onChange={(event) => setClientSecret(event.currentTarget.value)}
        visibilityToggleButtonProps={showPassword}
      />
      <TextInput
        label="Console URL"
        description={`Register this redirect URI with the provider: ${fields.consoleUrl.replace(/\/$/, '')}/api/v1/sso/callback`}
        required
        {...bind('consoleUrl')}
      />
      <Group grow>
        <TextInput label="Scopes besides openid" {...bind('scopes')} />
        <TextInput
          label="Groups claim"
          description="Use dots for a nested claim, such as realm_access.roles."
          required
          {...bind('groupsClaim')}
        />
      </Group>
      {groups.map((group, index) => (
        <Group key={index} align="flex-end" gap="xs" wrap="nowrap">
          <TextInput
            label={`Group ${index + 1}`}
            required
            flex={1}
            spellCheck={false}
            value={group.name}
            onChange={(event) => edit(index, { name: event.currentTarget.value })}
          />
          <Select
            label={`Level ${index + 1}`}
            w={110}
            allowDeselect={false}
            data={['viewer', 'operator', 'admin']}
            value={group.level}
            onChange={(level) => edit(index, { level: level as SsoGroup['level'] })}
          />
          <Button
            variant="default"
            aria-label={`Remove group ${index + 1}`}
            disabled={groups.length === 1}
            onClick={() => setGroups(groups.filter((_, at) => at !== index))}
          >
            Remove
          </Button>
        </Group>
      ))}
      <Group>
        <Button variant="default" onClick={() => setGroups([...groups, newGroup])}>
          Add group
        </Button>
      </Group>
    </ConfirmDialog>
  );
}

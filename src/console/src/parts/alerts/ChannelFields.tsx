import { Checkbox, NumberInput, PasswordInput, Select, SimpleGrid, Textarea, TextInput } from '@mantine/core';
import type { ChangeEvent, ReactNode } from 'react';
import { usualPorts, type ChannelDraft, type ChannelType, type Security } from './channelDraft';

interface Props {
  draft: ChannelDraft;
  edit: (change: Partial<ChannelDraft>) => void;
  hasSecret: boolean;
}

type TextKey = Exclude<keyof ChannelDraft, 'type' | 'security' | 'removeSecret' | 'minSeverity' | 'usesOAuth'>;

const bind = ({ draft, edit }: Props, key: TextKey) => ({
  value: draft[key],
  spellCheck: false,
  onChange: (event: ChangeEvent<HTMLInputElement | HTMLTextAreaElement>) => edit({ [key]: event.currentTarget.value }),
});

const securities: { value: Security; label: string }[] = [
  { value: 'startTls', label: 'STARTTLS' },
  { value: 'tls', label: 'Implicit TLS' },
  { value: 'none', label: 'None (no sign-in)' },
];

export function MailFields(form: Props) {
  const { draft, edit, hasSecret } = form;
  const changeSecurity = (security: Security) =>
    edit({ security, port: draft.port === usualPorts[draft.security] ? usualPorts[security] : draft.port });
  return (
    <>
      <TextInput label="Mail server" placeholder="smtp.example.org" required {...bind(form, 'host')} />
      <Pair>
        <Select
          label="Encryption"
          data={securities}
          allowDeselect={false}
          value={draft.security}
          onChange={(value) => changeSecurity(value as Security)}
        />
        <NumberInput
          label="Port"
          required
          hideControls
          min={1}
          max={65535}
          allowDecimal={false}
          value={draft.port}
          onChange={(value) => edit({ port: String(value) })}
        />
      </Pair>
      <Pair>
        <TextInput label="From" placeholder="holdfast@example.org" required {...bind(form, 'from')} />
        <TextInput label="To" description="Separate addresses with commas." required {...bind(form, 'to')} />
      </Pair>
      {draft.security !== 'none' && (
        <>
          <TextInput
            label="User"
            description="Leave empty if the server needs no sign-in."
            autoComplete="off"
            required={draft.secret !== '' || draft.usesOAuth}
            {...bind(form, 'user')}
          />
          <Checkbox
            label="Sign in with OAuth 2"
            checked={draft.usesOAuth}
            onChange={(event) => edit({ usesOAuth: event.currentTarget.checked })}
          />
          {draft.usesOAuth && <OAuthFields {...form} />}
          <SecretFields
            {...form}
            label={draft.usesOAuth ? 'Client secret' : 'Password'}
            required={draft.user !== '' && !hasSecret && !draft.secretFile}
          />
          <TextInput
            label="CA certificate file"
            description="For a private certificate authority: a PEM file at this path on every node."
            {...bind(form, 'caFile')}
          />
        </>
      )}
    </>
  );
}

function OAuthFields(form: Props) {
  return (
    <>
      <TextInput
        label="Token URL"
        type="url"
        description="For Microsoft 365: https://login.microsoftonline.com/TENANT/oauth2/v2.0/token"
        required
        {...bind(form, 'tokenUrl')}
      />
      <TextInput label="Client ID" required {...bind(form, 'clientId')} />
      <TextInput
        label="Scope"
        description="For Microsoft 365: https://outlook.office365.com/.default"
        {...bind(form, 'scope')}
      />
    </>
  );
}

const services: Partial<Record<ChannelType, { url: string; secret?: string }>> = {
  slack: { url: 'The incoming webhook of a Slack app.' },
  teams: { url: 'From a workflow that posts when a webhook request is received.' },
  discord: { url: 'From the Integrations settings of a Discord channel.' },
  ntfy: { url: 'The server and topic, such as https://ntfy.example.org/backups.', secret: 'Access token' },
  pagerduty: { url: 'The Events API v2, such as https://events.pagerduty.com/v2/enqueue.', secret: 'Integration key' },
};

export function WebhookFields(form: Props) {
  const { draft, edit, hasSecret } = form;
  const service = services[draft.type] ?? { url: 'Receives each alert as JSON.', secret: 'Signing secret' };
  const needsSecret = draft.type === 'pagerduty';
  return (
    <>
      <TextInput
        label="URL"
        type="url"
        description={`${service.url} Only administrators can read its path.`}
        required
        {...bind(form, 'url')}
      />
      {service.secret && (
        <SecretFields {...form} label={service.secret} required={needsSecret && !hasSecret && !draft.secretFile} />
      )}
      {hasSecret && !needsSecret && (
        <Checkbox
          label="Remove the stored secret"
          checked={draft.removeSecret}
          onChange={(event) => edit({ removeSecret: event.currentTarget.checked })}
        />
      )}
      <Timeout {...form} usual={10} most={60} />
    </>
  );
}

export function CommandFields(form: Props) {
  return (
    <>
      <TextInput
        label="Program"
        description="An absolute path that exists on every node. The program reads JSON from standard input."
        required
        {...bind(form, 'program')}
      />
      <Textarea
        label="Arguments"
        description="One per line. No shell interprets them."
        rows={2}
        {...bind(form, 'arguments')}
      />
      <TextInput label="Run as user" required {...bind(form, 'runAs')} />
      <Timeout {...form} usual={30} most={600} />
    </>
  );
}

function SecretFields({ label, required, ...form }: Props & { label: string; required: boolean }) {
  const description = form.hasSecret
    ? 'One is stored. Leave this empty to keep it.'
    : 'It is stored encrypted and is not shown again.';
  return (
    <Pair>
      <PasswordInput
        label={label}
        description={description}
        required={required}
        autoComplete="new-password"
        {...bind(form, 'secret')}
      />
      {form.draft.secret === '' && (
        <TextInput
          label="Or read it from a file"
          description="At this path on every node."
          {...bind(form, 'secretFile')}
        />
      )}
    </Pair>
  );
}

const Pair = ({ children }: { children: ReactNode }) => (
  <SimpleGrid cols={{ base: 1, xs: 2 }} style={{ alignItems: 'end' }}>
    {children}
  </SimpleGrid>
);

function Timeout({ draft, edit, usual, most }: Props & { usual: number; most: number }) {
  return (
    <NumberInput
      label="Timeout (seconds)"
      placeholder={String(usual)}
      hideControls
      min={1}
      max={most}
      allowDecimal={false}
      value={draft.timeout}
      onChange={(value) => edit({ timeout: String(value) })}
    />
  );
}

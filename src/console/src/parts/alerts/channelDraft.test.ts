import { expect, it } from 'vitest';
import type { AlertChannel } from '../../api/management';
import { destinationOf, draftOf, requestOf, suggestName } from './channelDraft';

const mail = {
  name: 'ops',
  revision: 'r1',
  secretId: 's1',
  mail: {
    host: 'smtp.example.org',
    port: 465,
    security: 'tls',
    user: 'hf',
    from: 'a@example.org',
    to: ['b@example.org'],
  },
} as AlertChannel;

it('saves an unedited channel as it is, with its secret', () => {
  const command = {
    name: 'run',
    revision: 'r2',
    command: { command: ['/bin/x', '', 'a\nb'], user: 'ops', timeoutSeconds: 5 },
  } as AlertChannel;

  expect(requestOf(draftOf(mail), mail)).toEqual(mail);
  expect(requestOf(draftOf(command), command)).toEqual(command);
});

it('keeps the severity, format and OAuth client of an unedited channel', () => {
  const pager: AlertChannel = {
    name: 'pager',
    revision: 'r',
    secretId: 's',
    minSeverity: 'critical',
    webhook: { url: 'http://127.0.0.1/', format: 'pagerduty', timeoutSeconds: 10 },
  };
  const oauth = { ...mail, mail: { ...mail.mail!, oauth: { tokenUrl: 'http://127.0.0.1/', clientId: 'c' } } };

  for (const channel of [pager, oauth]) expect(requestOf(draftOf(channel), channel)).toEqual(channel);
});

it('suggests a name that is free', () => {
  expect(suggestName('slack', ['slack', 'slack-2'])).toBe('slack-3');
});

it('drops the stored secret when it is replaced, removed or no longer applies', () => {
  const changes = [
    { secret: 'new' },
    { secretFile: '/etc/x' },
    { user: '' },
    { type: 'webhook' },
    { security: 'none' },
  ] as const;

  for (const change of changes) expect(requestOf({ ...draftOf(mail), ...change }, mail).secretId).toBeUndefined();
});

it('does not overwrite an existing channel with a new one', () => {
  expect(requestOf(draftOf(null), null).revision).toBe('none');
});

it('does not show the path of a webhook', () => {
  const channel = { name: 'chat', webhook: { url: 'https://chat.example.org/hooks/token' } } as AlertChannel;

  expect(destinationOf(channel)).toBe('Webhook at chat.example.org');
});

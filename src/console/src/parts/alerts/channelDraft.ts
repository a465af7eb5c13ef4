import type { AlertChannel } from '../../api/management';
import type { Body } from '../../api/routes';

export const typeLabels = {
  mail: 'Email',
  slack: 'Slack',
  teams: 'Teams',
  discord: 'Discord',
  ntfy: 'ntfy',
  pagerduty: 'PagerDuty',
  webhook: 'Webhook',
  command: 'Command',
};

export const severityLabels = {
  info: 'All alerts',
  warning: 'Warnings and critical alerts',
  critical: 'Critical alerts',
  none: 'Alerts that rules send to it',
};

export type ChannelType = keyof typeof typeLabels;
export type Security = 'startTls' | 'tls' | 'none';

/** The fields of the channel form. A stored secret is never among them. */
export interface ChannelDraft {
  name: string;
  type: ChannelType;
  minSeverity: keyof typeof severityLabels;
  host: string;
  port: string;
  security: Security;
  caFile: string;
  from: string;
  to: string;
  user: string;
  usesOAuth: boolean;
  tokenUrl: string;
  clientId: string;
  scope: string;
  url: string;
  program: string;
  /** One per line. */
  arguments: string;
  runAs: string;
  timeout: string;
  secret: string;
  secretFile: string;
  removeSecret: boolean;
}

export const usualPorts: Record<Security, string> = { startTls: '587', tls: '465', none: '25' };

const typeOf = (channel: AlertChannel | null): ChannelType =>
  channel?.webhook ? (channel.webhook.format ?? 'webhook') : channel?.command ? 'command' : 'mail';

/** The name of a new channel whose name is left empty: its type, with a number if that is taken. */
export function suggestName(type: ChannelType, taken: string[]): string {
  let name: string = type;
  for (let number = 2; taken.includes(name); number++) name = `${type}-${number}`;
  return name;
}

export function draftOf(channel: AlertChannel | null): ChannelDraft {
  const { mail, webhook, command } = channel ?? {};
  return {
    name: channel?.name ?? '',
    type: typeOf(channel),
    minSeverity: channel ? (channel.minSeverity ?? 'none') : 'info',
    host: mail?.host ?? '',
    port: String(mail?.port ?? usualPorts.startTls),
    security: mail?.security ?? 'startTls',
    caFile: mail?.caFile ?? '',
    from: mail?.from ?? '',
    to: mail?.to?.join(', ') ?? '',
    user: mail?.user ?? '',
    usesOAuth: Boolean(mail?.oauth),
    tokenUrl: mail?.oauth?.tokenUrl ?? '',
    clientId: mail?.oauth?.clientId ?? '',
    scope: mail?.oauth?.scope ?? '',
    url: webhook?.url ?? '',
    program: command?.command?.[0] ?? '',
    arguments: command?.command?.slice(1).join('\n') ?? '',
    runAs: command?.user ?? 'nobody',
    timeout: String(webhook?.timeoutSeconds ?? command?.timeoutSeconds ?? ''),
    secret: '',
    secretFile: mail?.passwordFile ?? webhook?.secretFile ?? '',
    removeSecret: false,
  };
}

/** Whether the saved channel has a stored secret that applies to the type in the form. */
export const hasStoredSecret = (draft: ChannelDraft, saved: AlertChannel | null): boolean =>
  Boolean(saved?.secretId) && typeOf(saved) === draft.type;

/** The request that saves the form. It fails if another user has changed the channel, or taken its name. */
export function requestOf(draft: ChannelDraft, saved: AlertChannel | null): Body<'PUT /channels/{name}'> {
  const minSeverity = draft.minSeverity === 'none' ? undefined : draft.minSeverity;
  const channel = { name: draft.name.trim(), revision: saved?.revision ?? 'none', minSeverity };
  const timeoutSeconds = draft.timeout ? Number(draft.timeout) : undefined;
  const secret = draft.secret || undefined;
  const file = secret ? undefined : draft.secretFile.trim() || undefined;
  const keepsSecret = hasStoredSecret(draft, saved) && !secret && !file && !draft.removeSecret;
  const secretId = keepsSecret ? saved?.secretId : undefined;

  if (draft.type !== 'mail' && draft.type !== 'command') {
    const format = draft.type === 'webhook' ? undefined : draft.type;
    return {
      ...channel,
      secretId,
      webhook: { url: draft.url.trim(), format, secret, secretFile: file, timeoutSeconds },
    };
  }
  if (draft.type === 'command') {
    // Lines cannot represent every argument list, so an unedited one is sent as it was.
    const words =
      draft.arguments === draftOf(saved).arguments
        ? (saved?.command?.command?.slice(1) ?? [])
        : draft.arguments.split('\n').filter(Boolean);
    return {
      ...channel,
      command: { command: [draft.program.trim(), ...words], user: draft.runAs.trim(), timeoutSeconds },
    };
  }

  const encrypted = draft.security !== 'none';
  const user = encrypted ? draft.user.trim() : '';
  const oauth = draft.usesOAuth
    ? { tokenUrl: draft.tokenUrl.trim(), clientId: draft.clientId.trim(), scope: draft.scope.trim() || undefined }
    : undefined;
  return {
    ...channel,
    secretId: user ? secretId : undefined,
    mail: {
      host: draft.host.trim(),
      port: Number(draft.port),
      security: draft.security,
      caFile: (encrypted && draft.caFile.trim()) || undefined,
      from: draft.from.trim(),
      to: draft.to.split(/[\s,;]+/).filter(Boolean),
      ...(user && { user, password: secret, passwordFile: file, oauth }),
    },
  };
}

/** Where a channel delivers. It omits the path of a webhook, which is a credential for chat services. */
export function destinationOf({ mail, webhook, command }: AlertChannel): string {
  if (mail) return `Email to ${mail.to?.join(', ')} via ${mail.host}`;
  if (webhook)
    return `${typeLabels[webhook.format ?? 'webhook']} at ${/^\w+:\/\/([^/?#]+)/.exec(webhook.url)?.[1] ?? ''}`;
  return `Command ${command?.command?.[0] ?? ''}`;
}

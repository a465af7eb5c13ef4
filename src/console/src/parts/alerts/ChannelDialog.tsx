import { Button, Group, Modal, NativeSelect, Radio, SimpleGrid, Stack, Text, TextInput } from '@mantine/core';
import { useState, type FormEvent } from 'react';
import { useChange } from '../../api/hooks';
import type { AlertChannel } from '../../api/management';
import { call } from '../../api/world';
import { labelsFrom } from '../fieldLabels';
import { ProblemNote } from '../ProblemNote';
import { tell } from '../toasts';
import {
  draftOf,
  hasStoredSecret,
  requestOf,
  severityLabels,
  suggestName,
  typeLabels,
  type ChannelDraft,
  type ChannelType,
} from './channelDraft';
import { CommandFields, MailFields, WebhookFields } from './ChannelFields';

const labelOf = labelsFrom({
  name: 'Name',
  'mail.host': 'Mail server',
  'mail.security': 'Encryption',
  'mail.from': 'From',
  'mail.to': 'To',
  'mail.user': 'User',
  'mail.passwordFile': 'Password file',
  'mail.caFile': 'CA certificate file',
  'mail.oauth.tokenUrl': 'Token URL',
  'mail.oauth.clientId': 'Client ID',
  'webhook.url': 'URL',
  'webhook.secretFile': 'Secret file',
  'webhook.timeoutSeconds': 'Timeout',
  'command.command': 'Program',
  'command.user': 'Run as user',
  'command.timeoutSeconds': 'Timeout',
});

interface Props {
  /** Null to add one. */
  channel: AlertChannel | null;
  takenNames: string[];
  touches: string[];
  onClose: () => void;
}

const severities = Object.entries(severityLabels).map(([value, label]) => ({ value, label }));

/** Adds or edits a channel. After a failed test it stays open, on the channel as it was saved. */
export function ChannelDialog({ channel, takenNames, touches, onClose }: Props) {
  const [saved, setSaved] = useState(channel);
  const [draft, setDraft] = useState(() => draftOf(channel));
  const [busy, setBusy] = useState<'save' | 'test' | null>(null);
  const [error, setError] = useState<unknown>(null);
  const put = useChange('PUT /channels/{name}', touches);
  const test = useChange('POST /channels/{name}/test', touches);
  const edit = (change: Partial<ChannelDraft>) => setDraft((present) => ({ ...present, ...change }));
  const suggestedName = suggestName(draft.type, takenNames);

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    const sendsTest = (event.nativeEvent as SubmitEvent).submitter?.getAttribute('value') === 'test';
    const body = requestOf({ ...draft, name: draft.name.trim() || suggestedName }, saved);
    const params = { name: body.name };
    setBusy(sendsTest ? 'test' : 'save');
    setError(null);
    test.reset();
    try {
      let answer = await put.mutateAsync({ params, body });
      if (sendsTest) {
        const stored = (await call('GET /channels', {})).find((each) => each.name === body.name) ?? null;
        setSaved(stored);
        setDraft(draftOf(stored));
        answer = await test.mutateAsync({ params });
      }
      tell(answer.message);
      onClose();
    } catch (thrown) {
      setError(thrown);
    } finally {
      setBusy(null);
    }
  };

  const Fields = draft.type === 'mail' ? MailFields : draft.type === 'command' ? CommandFields : WebhookFields;
  return (
    <Modal
      opened
      onClose={onClose}
      size="lg"
      title={<Text fw={600}>{saved ? `Channel ${saved.name}` : 'New channel'}</Text>}
    >
      <form onSubmit={(event) => void submit(event)}>
        <Stack gap="sm">
          <Radio.Group
            label="Type"
            value={draft.type}
            onChange={(type) => edit({ type: type as ChannelType, secret: '', secretFile: '', timeout: '' })}
          >
            <SimpleGrid cols={{ base: 2, xs: 4 }} spacing="xs" mt={4}>
              {Object.entries(typeLabels).map(([value, label]) => (
                <Radio key={value} value={value} label={label} />
              ))}
            </SimpleGrid>
          </Radio.Group>
          <TextInput
            label="Name"
            description="Lowercase letters, digits and hyphens."
            placeholder={suggestedName}
            readOnly={saved !== null}
            spellCheck={false}
            data-autofocus
            value={draft.name}
            onChange={(event) => edit({ name: event.currentTarget.value })}
          />
          <NativeSelect
            label="Receives"
            data={severities}
            value={draft.minSeverity}
            onChange={(event) => edit({ minSeverity: event.currentTarget.value as ChannelDraft['minSeverity'] })}
          />
          <Fields draft={draft} edit={edit} hasSecret={hasStoredSecret(draft, saved)} />
          {test.isError && <Text size="sm">The channel is saved, but its test failed.</Text>}
          <ProblemNote error={error} labelOf={labelOf} />
          <Group justify="flex-end" gap="xs">
            <Button variant="default" onClick={onClose}>
              {saved === channel ? 'Cancel' : 'Close'}
            </Button>
            <Button type="submit" variant="default" loading={busy === 'save'} disabled={busy === 'test'}>
              Save
            </Button>
            <Button type="submit" value="test" loading={busy === 'test'} disabled={busy === 'save'}>
              Save and send test
            </Button>
          </Group>
        </Stack>
      </form>
    </Modal>
  );
}

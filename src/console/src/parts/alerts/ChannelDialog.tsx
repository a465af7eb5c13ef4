import { Button, Group, Modal, SegmentedControl, Stack, Text, TextInput } from '@mantine/core';
import { useState, type FormEvent } from 'react';
import { useChange } from '../../api/hooks';
import type { AlertChannel } from '../../api/management';
import { call } from '../../api/world';
import { labelsFrom } from '../fieldLabels';
import { ProblemNote } from '../ProblemNote';
import { tell } from '../toasts';
import { draftOf, hasStoredSecret, requestOf, type ChannelDraft, type ChannelType } from './channelDraft';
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
  'webhook.url': 'URL',
  'webhook.secretFile': 'Signing secret file',
  'webhook.timeoutSeconds': 'Timeout',
  'command.command': 'Program',
  'command.user': 'Run as user',
  'command.timeoutSeconds': 'Timeout',
});

interface Props {
  /** Null to add one. */
  channel: AlertChannel | null;
  touches: string[];
  onClose: () => void;
}

const types: { value: ChannelType; label: string }[] = [
  { value: 'mail', label: 'Email' },
  { value: 'webhook', label: 'Webhook' },
  { value: 'command', label: 'Command' },
];
const fields = { mail: MailFields, webhook: WebhookFields, command: CommandFields };

/** Adds or edits a channel. After a failed test it stays open, on the channel as it was saved. */
export function ChannelDialog({ channel, touches, onClose }: Props) {
  const [saved, setSaved] = useState(channel);
  const [draft, setDraft] = useState(() => draftOf(channel));
  const [busy, setBusy] = useState<'save' | 'test' | null>(null);
  const [error, setError] = useState<unknown>(null);
  const put = useChange('PUT /channels/{name}', touches);
  const test = useChange('POST /channels/{name}/test', touches);
  const edit = (change: Partial<ChannelDraft>) => setDraft((present) => ({ ...present, ...change }));

  const submit = async (event: FormEvent) => {
    event.preventDefault();
    const sendsTest = (event.nativeEvent as SubmitEvent).submitter?.getAttribute('value') === 'test';
    const body = requestOf(draft, saved);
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

  const Fields = fields[draft.type];
  return (
    <Modal
      opened
      onClose={onClose}
      size="lg"
      title={<Text fw={600}>{saved ? `Channel ${saved.name}` : 'New channel'}</Text>}
    >
      <form onSubmit={(event) => void submit(event)}>
        <Stack gap="sm">
          <TextInput
            label="Name"
            description="Lowercase letters, digits and hyphens."
            required
            readOnly={saved !== null}
            spellCheck={false}
            data-autofocus
            value={draft.name}
            onChange={(event) => edit({ name: event.currentTarget.value })}
          />
          <SegmentedControl
            aria-label="Type"
            data={types}
            value={draft.type}
            onChange={(type) => edit({ type: type as ChannelType, secret: '', secretFile: '', timeout: '' })}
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

import { Button, Group, Loader, Stack, Stepper, Text } from '@mantine/core';
import { useState } from 'react';
import { executed } from '../api/acts';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useChange, useGet } from '../api/hooks';
import { call } from '../api/world';
import { Diff } from '../parts/Diff';
import { useDraft } from '../parts/drafts';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { go } from '../parts/router';
import { EndpointFields } from '../parts/sync/EndpointFields';
import { OptionFields } from '../parts/sync/OptionFields';
import { touches } from '../parts/sync/SyncActions';
import { newSync, readSync } from '../parts/sync/syncDraft';
import { SyncTrial } from '../parts/sync/SyncTrial';
import { told } from '../parts/told';
import { useApplyDryRun } from '../parts/useApplyDryRun';
import { YamlEditor } from '../parts/YamlEditor';

export function SyncEdit({ sync }: { sync?: string }) {
  const can = useCan();
  const saved = useGet(sync ? '/syncs/{sync}' : null, { sync: sync ?? '' });
  const start = sync ? saved.data?.declaration : newSync;
  const trail = [{ to: '/syncs', text: 'Sync' }, ...(sync ? [{ to: path`/syncs/${sync}`, text: sync }] : [])];
  return (
    <PageFrame
      title={sync ? `Edit ${sync}` : 'New sync'}
      trail={trail}
      lead="Nothing changes until you save in the last step."
    >
      <ProblemNote error={saved.error} />
      {!can('POST /apply') && <Text size="sm">Only an administrator can create or edit a sync.</Text>}
      {can('POST /apply') && start !== undefined && <Steps key={start} sync={sync} start={start} />}
    </PageFrame>
  );
}

function Steps({ sync, start }: { sync: string | undefined; start: string }) {
  const [text, setText, clear] = useDraft(`sync.${sync ?? ' new'}`, start);
  const [step, setStep] = useState(0);
  const draft = readSync(text);
  const leave = (to: string) => {
    clear();
    go(to);
  };
  return (
    <Panel title="Sync configuration">
      <Stepper active={step} onStepClick={setStep} size="xs" mb="md">
        <Stepper.Step label="Endpoints" />
        <Stepper.Step label="Options" />
        <Stepper.Step label="Review" />
      </Stepper>
      {step < 2 && !draft && <Text size="sm">This configuration can only be edited as YAML, in the last step.</Text>}
      {step === 0 && draft && <EndpointFields draft={draft} edit={setText} isNew={!sync} />}
      {step === 1 && draft && <OptionFields draft={draft} edit={setText} />}
      {step === 2 && <Review sync={sync} text={text} setText={setText} leave={leave} />}
      <Group justify="space-between" mt="md">
        <Button variant="subtle" color="gray" onClick={() => leave(sync ? path`/syncs/${sync}` : '/syncs')}>
          Discard
        </Button>
        <Group gap="xs">
          {step > 0 && (
            <Button variant="default" onClick={() => setStep(step - 1)}>
              Back
            </Button>
          )}
          {step < 2 && <Button onClick={() => setStep(step + 1)}>Next</Button>}
        </Group>
      </Group>
    </Panel>
  );
}

interface ReviewProps {
  sync: string | undefined;
  text: string;
  setText: (text: string) => void;
  leave: (to: string) => void;
}

function Review({ sync, text, setText, leave }: ReviewProps) {
  const dryRun = useApplyDryRun(text);
  const apply = useChange('POST /apply', [...touches, '/cluster']);
  const changes = dryRun?.answer?.changes ?? [];
  const name = readSync(text)?.text('name');
  const isTaken = name !== sync && changes.some((change) => change.role === name && change.action !== 'create');
  const isValid = Boolean(dryRun?.answer && name) && !isTaken;
  const save = () =>
    apply.mutate(
      { body: text },
      {
        onSuccess: (answer) => {
          told(answer, 'Saved.');
          leave(executed(answer) ? path`/syncs/${name ?? ''}` : '/approvals');
        },
      },
    );
  return (
    <Stack gap="sm">
      <YamlEditor label="Configuration" value={text} onChange={setText} />
      <Stack gap="xs" aria-live="polite">
        {!dryRun && <Loader size={16} role="status" aria-label="Validating" />}
        <ProblemNote error={dryRun?.error} />
        {dryRun?.answer && !name && <div className="note tone-bad">The configuration must be one sync.</div>}
        {isTaken && <div className="note tone-bad">The name {name} is in use. Choose another name.</div>}
        {dryRun?.answer?.warnings?.map((warning) => (
          <div key={warning} className="note tone-warn">
            {warning}
          </div>
        ))}
        {isValid && sync && <Diff changes={changes} />}
      </Stack>
      <SyncTrial
        key={text}
        disabled={!isValid}
        test={() => call('POST /sync-tests', { body: text })}
        preview={() => call('POST /sync-previews', { body: text })}
      />
      <ProblemNote error={apply.error} />
      <Group justify="flex-end">
        <Button disabled={!isValid} loading={apply.isPending} onClick={save}>
          Save
        </Button>
      </Group>
    </Stack>
  );
}

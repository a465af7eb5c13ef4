import { Button, Group, List, Modal, Stack, Text } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import type { DeployPlan, HostKey } from '../../../generated/api';
import { useCan } from '../../api/features';
import { invalidate } from '../../api/hooks';
import { call } from '../../api/world';
import { State } from '../Badge';
import { Facts } from '../Facts';
import { ProblemNote } from '../ProblemNote';
import { useCluster } from '../useCluster';
import { deploy, deployRoute } from './deploy';
import { emptyHost, HostFields, requestOf } from './HostFields';

type Stage =
  | { name: 'form' }
  | { name: 'key'; key: HostKey }
  | { name: 'plan'; key: HostKey; plan: DeployPlan }
  | { name: 'done'; result: string };

export function AddMachine() {
  const [open, setOpen] = useState(false);
  const Dialog = useCluster().data?.singleNode ? SingleNodeDialog : AddMachineDialog;
  if (!useCan()(deployRoute)) return null;
  return (
    <>
      <Button onClick={() => setOpen(true)}>Add machine</Button>
      {open && <Dialog onClose={() => setOpen(false)} />}
    </>
  );
}

function SingleNodeDialog({ onClose }: { onClose: () => void }) {
  return (
    <Modal opened onClose={onClose} title={<Text fw={600}>Add machine</Text>}>
      <Stack gap="sm">
        <Text size="sm">Machines cannot join a single-node cluster with an embedded store.</Text>
        <Text size="sm">
          Move the store first with <span className="mono">holdfast cluster move-store</span> on the node.
        </Text>
        <Group justify="flex-end">
          <Button onClick={onClose}>OK</Button>
        </Group>
      </Stack>
    </Modal>
  );
}

// Calls go past the query cache, which would keep the credentials after the dialog has closed.
function AddMachineDialog({ onClose }: { onClose: () => void }) {
  const queries = useQueryClient();
  const [draft, setDraft] = useState(emptyHost);
  const [stage, setStage] = useState<Stage>({ name: 'form' });
  const [steps, setSteps] = useState<string[]>([]);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const host = draft.host.trim();
  const once = { params: { host }, patienceMs: 0 };
  const deploying = busy && stage.name === 'plan' && stage.plan.ready;

  const next = async (): Promise<Stage> => {
    if (stage.name === 'done') return stage;
    if (stage.name === 'form')
      return {
        name: 'key',
        key: await call('POST /hosts/{host}/key', { ...once, body: { port: Number(draft.port) } }),
      };
    const body = requestOf(draft, stage.key.fingerprint);
    if (stage.name === 'key' || !stage.plan.ready)
      return { name: 'plan', key: stage.key, plan: await call('POST /hosts/{host}/check', { ...once, body }) };
    const result = await deploy(host, body, (step) => setSteps((before) => [...before, step]));
    setDraft(emptyHost);
    for (const path of ['/cluster', '/machines', '/overview']) void invalidate(queries, path);
    return { name: 'done', result };
  };
  const go = (to: () => Promise<Stage>) => {
    setBusy(true);
    setError(null);
    setSteps([]);
    to()
      .then(setStage, setError)
      .finally(() => setBusy(false));
  };

  return (
    <Modal
      opened
      onClose={onClose}
      title={<Text fw={600}>Add machine</Text>}
      size="xl"
      withCloseButton={!deploying}
      closeOnEscape={!deploying}
      closeOnClickOutside={false}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (stage.name === 'done') onClose();
          else if (!busy) go(next);
        }}
      >
        <Stack gap="sm">
          {stage.name === 'form' && <HostFields draft={draft} onChange={setDraft} />}
          {stage.name === 'key' && <Fingerprint host={host} hostKey={stage.key} />}
          {stage.name === 'plan' && <Plan plan={stage.plan} hostKey={stage.key} />}
          <Stack gap={4} role="status">
            {deploying && <Text size="sm">Deploying. Closing this browser tab rolls the deployment back.</Text>}
            {steps.map((step) => (
              <Text key={step} size="sm">
                ✓ {step}
              </Text>
            ))}
            {stage.name === 'done' && <Text fw={600}>{stage.result}</Text>}
          </Stack>
          <ProblemNote error={error} />
          <Group justify="flex-end" gap="xs">
            {(stage.name === 'key' || stage.name === 'plan') && (
              <Button variant="default" disabled={busy} onClick={() => go(() => Promise.resolve({ name: 'form' }))}>
                Back
              </Button>
            )}
            <Button type="submit" loading={busy}>
              {verbOf(stage)}
            </Button>
          </Group>
        </Stack>
      </form>
    </Modal>
  );
}

function verbOf(stage: Stage): string {
  if (stage.name === 'plan') return stage.plan.ready ? 'Deploy' : 'Check again';
  return { form: 'Connect', key: 'Trust and check', done: 'Finish' }[stage.name];
}

const fingerprintOf = (key: HostKey) => (
  <span className="mono" style={{ overflowWrap: 'anywhere' }}>
    {key.fingerprint}
  </span>
);

function Fingerprint({ host, hostKey }: { host: string; hostKey: HostKey }) {
  return (
    <>
      <Facts
        of={[
          ['Host', host],
          ['Key type', hostKey.type],
          ['Fingerprint', fingerprintOf(hostKey)],
        ]}
      />
      <Text size="sm">
        No credential has been sent to the host yet. Continue only if this command, on the host itself, prints the same
        fingerprint:
      </Text>
      <Text size="sm" className="mono">
        cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -
      </Text>
    </>
  );
}

function Plan({ plan, hostKey }: { plan: DeployPlan; hostKey: HostKey }) {
  const checks = plan.checks.map((check): [string, ReactNode] => [
    check.name,
    <>
      <State of={check.result} /> {check.message}
    </>,
  ]);
  return (
    <>
      <Facts of={[['host key', fingerprintOf(hostKey)], ...checks]} />
      <Text fw={600} size="sm">
        {plan.ready ? 'Changes on the host' : 'Fix the failed checks first. Nothing was changed.'}
      </Text>
      {plan.ready && (
        <List size="sm">
          {plan.changes.map((change) => (
            <List.Item key={change}>{change}</List.Item>
          ))}
        </List>
      )}
    </>
  );
}

import { Button, Checkbox, Group, Modal, NumberInput, Radio, Stack, Text, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useChange, useGet } from '../api/hooks';
import type { HistoryStatus } from '../api/management';
import { State } from './Badge';
import { Facts } from './Facts';
import { describeGap } from './history';
import { Panel } from './Panel';
import { ProblemNote } from './ProblemNote';
import { told } from './told';
import { useCluster } from './useCluster';

const yesOrNo = (value: boolean) => <State of={value ? 'yes' : 'no'} tone={value ? 'ok' : 'warn'} />;
const lines = (texts: string[]) => (texts.length === 0 ? null : texts.map((text) => <div key={text}>{text}</div>));

/** Where the history is stored, what it lacks, and the action that moves it. */
export function HistoryStorage() {
  const can = useCan();
  const { data, error } = useGet('/history', {}, 3_000);
  const [moving, setMoving] = useState(false);
  return (
    <Panel title="History storage">
      <ProblemNote error={data ? null : error} />
      {data && (
        <Stack gap="sm" align="flex-start">
          <Facts
            of={[
              ['Stored in', `${data.location}${data.available ? '' : ' (unavailable)'}`],
              ['Moving to', data.movingTo && `database role ${data.movingTo}. ${data.moveProblem ?? ''}`],
              ['Redundant', data.redundant === null ? null : yesOrNo(data.redundant)],
              ['Complete', yesOrNo(data.complete)],
              ['Missing', lines(data.missing.map(describeGap))],
              ['Imported files (kept)', lines(data.importedFiles.map((file) => `${file.node}:${file.path}`))],
            ]}
          />
          {can('POST /history/move') && data.storage !== 'external' && (
            <Button variant="default" onClick={() => setMoving(true)}>
              Move history…
            </Button>
          )}
          {moving && <MoveHistoryDialog status={data} onClose={() => setMoving(false)} />}
        </Stack>
      )}
    </Panel>
  );
}

function MoveHistoryDialog({ status, onClose }: { status: HistoryStatus; onClose: () => void }) {
  const cluster = useCluster().data;
  const members = (cluster?.nodes ?? []).filter((node) => node.kind === 'member').map((node) => node.name);
  const databases = (cluster?.roles ?? [])
    .filter((role) => !role.name.includes('@') && role.resources.some((resource) => resource.type === 'postgresql'))
    .map((role) => role.name);
  const [choice, setChoice] = useState('new');
  const [name, setName] = useState('history');
  const [port, setPort] = useState(5432);
  const [chosen, setChosen] = useState<string[] | null>(null);
  const nodes = chosen ?? members.slice(0, 3);
  const move = useChange('POST /history/move', ['/history', '/overview', '/roles', '/cluster']);
  const body =
    choice === 'new'
      ? { database: name, nodes, port }
      : choice === 'local'
        ? { local: true }
        : { database: choice.slice('role:'.length) };
  const submit = () =>
    move.mutate({ body }, { onSuccess: (answer) => told(answer, 'The history is moving.') && onClose() });
  return (
    <Modal opened onClose={onClose} size="lg" title={<Text fw={600}>Move history</Text>}>
      <Stack gap="sm">
        <Text size="sm">
          The history of every node is merged into the new location. A node that is down follows when it returns. No
          file or database is deleted.
        </Text>
        <Radio.Group label="Move to" value={choice} onChange={setChoice}>
          <Stack gap={8} mt={6}>
            <Radio value="new" label="A new replicated database" />
            {databases.map((role) => (
              <Radio key={role} value={`role:${role}`} label={`Database role ${role}`} />
            ))}
            {(status.database ?? status.movingTo) && <Radio value="local" label="SQLite (not redundant)" />}
          </Stack>
        </Radio.Group>
        {choice === 'new' && (
          <>
            <Group gap="md">
              <TextInput label="Role name" value={name} onChange={(event) => setName(event.currentTarget.value)} />
              <NumberInput
                label="Port"
                min={1}
                max={65535}
                allowDecimal={false}
                value={port}
                onChange={(value) => setPort(Number(value))}
              />
            </Group>
            <Checkbox.Group
              label="Members"
              description="At least two. Each needs PostgreSQL installed."
              value={nodes}
              onChange={setChosen}
            >
              <Group gap="md" mt={6}>
                {members.map((node) => (
                  <Checkbox key={node} value={node} label={node} />
                ))}
              </Group>
            </Checkbox.Group>
          </>
        )}
        <ProblemNote error={move.error} />
        <Group justify="flex-end" gap="xs">
          <Button variant="default" onClick={onClose}>
            Cancel
          </Button>
          <Button
            disabled={choice === 'new' && (nodes.length < 2 || name === '')}
            loading={move.isPending}
            onClick={submit}
          >
            Move
          </Button>
        </Group>
      </Stack>
    </Modal>
  );
}

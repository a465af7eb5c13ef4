import { Checkbox, Group, SimpleGrid, Textarea, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useSecondPerson } from '../../api/acts';
import { touches, type ReplicatedDatabase } from '../../api/databases';
import { useChange } from '../../api/hooks';
import { ConfirmDialog } from '../ConfirmDialog';
import { told } from '../told';
import { changedOptions, changesTo, formatParameters, optionsOf, type MemberOptions } from './settingsDraft';

export const updates = 'POST /replicated-databases/{role}/settings';

const editor = { rows: 7, spellCheck: false, classNames: { input: 'mono' } };

export function SettingsDialog({ database, onClose }: { database: ReplicatedDatabase; onClose: () => void }) {
  const [before] = useState(database);
  const [parameters, setParameters] = useState(formatParameters(before.parameters));
  const [pgHba, setPgHba] = useState(before.pgHba.join('\n'));
  const [options, setOptions] = useState(optionsOf(before));
  const secondPerson = useSecondPerson()(updates);
  const update = useChange(updates, touches);
  const save = async (reason: string) => {
    const changes = changesTo(before, parameters, pgHba);
    const body = { ...changes, settings: { ...changes.settings, ...changedOptions(optionsOf(before), options) } };
    told(await update.mutateAsync({ params: { role: before.name }, body, reason }), 'Settings saved.');
  };
  return (
    <ConfirmDialog
      title={`Settings of ${before.name}`}
      verb="Save"
      secondPerson={secondPerson}
      onConfirm={save}
      onClose={onClose}
    >
      <Textarea
        {...editor}
        label="Parameters"
        description="One name = value per line, without comments. A parameter that needs a restart starts a rolling restart."
        value={parameters}
        onChange={(event) => setParameters(event.currentTarget.value)}
      />
      <Textarea
        {...editor}
        label="pg_hba.conf"
        description="Rules for clients. Holdfast adds the rules for its own accounts."
        value={pgHba}
        onChange={(event) => setPgHba(event.currentTarget.value)}
      />
      <OptionFields options={options} onChange={(change) => setOptions({ ...options, ...change })} />
    </ConfirmDialog>
  );
}

interface OptionProps {
  options: MemberOptions;
  onChange: (change: Partial<MemberOptions>) => void;
}

function OptionFields({ options, onChange }: OptionProps) {
  const nodes = Object.keys(options.applyDelay);
  const boxes = (
    <Group mt={4}>
      {nodes.map((node) => (
        <Checkbox key={node} value={node} label={node} />
      ))}
    </Group>
  );
  return (
    <SimpleGrid cols={{ base: 1, sm: 2 }}>
      <Checkbox.Group
        label="Never promote"
        value={options.neverPromote}
        onChange={(neverPromote) => onChange({ neverPromote })}
      >
        {boxes}
      </Checkbox.Group>
      <Checkbox.Group
        label="Never synchronous"
        value={options.neverSynchronous}
        onChange={(neverSynchronous) => onChange({ neverSynchronous })}
      >
        {boxes}
      </Checkbox.Group>
      {nodes.map((node) => (
        <TextInput
          key={node}
          label={`Apply delay of ${node}`}
          placeholder="None"
          value={options.applyDelay[node]}
          onChange={(event) => onChange({ applyDelay: { ...options.applyDelay, [node]: event.currentTarget.value } })}
        />
      ))}
      <TextInput
        label="Write timeout"
        value={options.writeTimeout}
        onChange={(event) => onChange({ writeTimeout: event.currentTarget.value })}
      />
    </SimpleGrid>
  );
}

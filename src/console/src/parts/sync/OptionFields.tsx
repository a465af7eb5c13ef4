import { Fieldset, MultiSelect, Select, SimpleGrid, Stack, Switch, TagsInput } from '@mantine/core';
import { useState } from 'react';
import { ScheduleInput } from '../ScheduleInput';
import { browserZone } from '../timeZone';
import { useCluster } from '../useCluster';
import { Field, type FormProps } from './Field';
import { withValue, type Keys } from './syncDraft';

export function OptionFields(form: FormProps) {
  const { draft, edit } = form;
  const members =
    useCluster()
      .data?.nodes.filter((node) => node.kind === 'member')
      .map((node) => node.name) ?? [];
  const set = (keys: Keys, value: string | string[]) => edit((text) => withValue(text, keys, value));
  const list = (...keys: Keys) => ({ value: draft.list(...keys), onChange: (value: string[]) => set(keys, value) });
  const [isScheduled, setScheduled] = useState(!['', 'monitor'].includes(draft.text('schedule')));
  const dependsOnZone = ['zone', 'timezone', 'window', 'blackout', 'days', 'not-on', 'bandwidth'].some(
    (key) => draft.text(key) || draft.list(key).length > 0,
  );
  const isOn = (key: string, otherwise: boolean) =>
    draft.text(key) ? /^(true|on|yes)$/i.test(draft.text(key)) : otherwise;
  const failback = draft.text('failback') || 'never';
  return (
    <Stack gap="md">
      <Fieldset legend="When and where it runs">
        <SimpleGrid cols={{ base: 1, sm: 3 }}>
          <Select
            label="Mode"
            allowDeselect={false}
            data={[
              { value: 'monitor', label: 'Monitor: sync each change at once' },
              { value: 'schedule', label: 'On a schedule' },
            ]}
            value={isScheduled ? 'schedule' : 'monitor'}
            onChange={(value) => {
              setScheduled(value === 'schedule');
              edit((text) => {
                if (value !== 'schedule') return withValue(text, ['schedule'], '');
                const scheduled = withValue(text, ['schedule'], 'every 1h');
                return dependsOnZone ? scheduled : withValue(scheduled, ['timezone'], browserZone());
              });
            }}
          />
          <ScheduleInput
            value={isScheduled ? draft.text('schedule') : ''}
            zone={draft.text('zone') || draft.text('timezone')}
            onChange={(value) => set(['schedule'], value)}
            label="Schedule"
            disabled={!isScheduled}
            placeholder="Cron expression, or every 1h"
          />
          <Field form={form} keys={[draft.text('zone') ? 'zone' : 'timezone']} label="Time zone" placeholder="UTC" />
          <MultiSelect label="Preferred nodes" data={members} {...list('placement', 'preferred')} />
          <MultiSelect
            label="Allowed nodes"
            placeholder={draft.list('placement', 'required').length ? '' : 'All members'}
            data={members}
            {...list('placement', 'required')}
          />
          <Select
            label="Failback"
            allowDeselect={false}
            data={[...new Set(['never', 'at-once', failback])]}
            value={failback}
            onChange={(value) => set(['failback'], value && value !== 'never' ? value : '')}
          />
        </SimpleGrid>
      </Fieldset>
      <Fieldset legend="Transfer">
        <SimpleGrid cols={{ base: 1, sm: 3 }}>
          <TagsInput
            label="Exclude"
            description="Patterns, as for backups. Enter adds one."
            placeholder="*.tmp"
            splitChars={[]}
            {...list('exclude')}
          />
          <Field
            form={form}
            keys={['bandwidth']}
            label="Bandwidth limit"
            description="Per second, such as 10MiB."
            placeholder="Unlimited"
          />
          <Field
            form={form}
            keys={['user']}
            label="Default account"
            description="For endpoints without Run as."
            placeholder="nobody"
          />
          <Switch
            label="Numeric IDs"
            description="Copies owners and ACLs by number instead of by name."
            checked={isOn('numeric-ids', false)}
            onChange={(event) => set(['numeric-ids'], event.currentTarget.checked ? 'true' : '')}
          />
        </SimpleGrid>
      </Fieldset>
      <Fieldset legend="Safety">
        <Stack gap="sm">
          <Switch
            label="File locking"
            description="A file can be open for writing at only one endpoint. Needs a multi-way monitor that runs as root."
            checked={isOn('locking', false)}
            onChange={(event) => set(['locking'], event.currentTarget.checked ? 'true' : '')}
          />
          <Switch
            label="Brake"
            description="Holds a mass deletion until an administrator confirms it."
            checked={isOn('brake', true)}
            onChange={(event) => set(['brake'], event.currentTarget.checked ? '' : 'off')}
          />
          <SimpleGrid cols={{ base: 1, sm: 3 }}>
            <Field
              form={form}
              keys={['brake', 'max-deletions']}
              label="Deletion limit (files)"
              placeholder="1000"
              disabled={!isOn('brake', true)}
            />
            <Field
              form={form}
              keys={['brake', 'max-percent']}
              label="Change limit (percent)"
              placeholder="50"
              disabled={!isOn('brake', true)}
            />
            <Field form={form} keys={['keep-versions']} label="Keep versions for" placeholder="30d" />
            <Field form={form} keys={['keep-size']} label="Size limit of versions" placeholder="20% of the disk" />
          </SimpleGrid>
        </Stack>
      </Fieldset>
    </Stack>
  );
}

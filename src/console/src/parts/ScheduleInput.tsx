import { Button, Menu, TextInput, type TextInputProps } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useState } from 'react';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { moment } from './format';
import { describeSchedule, parseSchedule } from './schedule';
import { browserZone } from './timeZone';

const presets = ['every 1h', 'every 6h', '0 2 * * *', '0 22 * * 1-5', '0 6 * * 0', '0 4 1 * *', 'on-demand'];

interface Props extends Omit<TextInputProps, 'value' | 'onChange'> {
  value: string;
  /** The schedule's time zone. The default is UTC. */
  zone?: string | null;
  onChange: (schedule: string) => void;
}

/** A schedule that can be typed or chosen, with the next runs as the server computes them. */
export function ScheduleInput({ value, zone, onChange, error, ...input }: Props) {
  const can = useCan();
  const [typed, setTyped] = useState('');
  const [when] = useDebouncedValue(value, 250);
  const [inZone] = useDebouncedValue(zone || null, 250);
  const asks = when.trim() !== '' && can('GET /schedule-runs');
  const { data, isPlaceholderData } = useGet(asks ? '/schedule-runs' : null, { when, zone: inZone }, 60_000);
  const preview = asks && when === value && !isPlaceholderData ? data : undefined;
  const runs = preview?.runs.map((run) => moment(run)).join(', ');
  const lead = (zone || 'UTC') === browserZone() ? 'Next runs' : `Set in ${zone || 'UTC'}. Next runs in your time zone`;
  return (
    <TextInput
      {...input}
      spellCheck={false}
      value={parseSchedule(typed) === value ? typed : describeSchedule(value).words}
      onChange={(event) => {
        setTyped(event.currentTarget.value);
        onChange(parseSchedule(event.currentTarget.value));
      }}
      error={error ?? preview?.problem}
      description={
        !preview || preview.problem
          ? 'For example: Daily at 03:30, Every 6 hours, or a cron expression.'
          : runs
            ? `${lead}: ${runs}`
            : 'No scheduled runs.'
      }
      rightSectionWidth={84}
      rightSection={
        <Menu position="bottom-end">
          <Menu.Target>
            <Button size="compact-xs" variant="default" disabled={input.disabled}>
              Choose…
            </Button>
          </Menu.Target>
          <Menu.Dropdown>
            {presets.map((schedule) => (
              <Menu.Item key={schedule} onClick={() => onChange(schedule)}>
                {describeSchedule(schedule).words}
              </Menu.Item>
            ))}
          </Menu.Dropdown>
        </Menu>
      }
    />
  );
}

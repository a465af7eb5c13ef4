import { Button, Menu, TextInput, type TextInputProps } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { moment } from './format';

const presets = [
  ['Every hour', 'every 1h'],
  ['Every 6 hours', 'every 6h'],
  ['Daily at 02:00', '0 2 * * *'],
  ['Weekdays at 22:00', '0 22 * * 1-5'],
  ['Sundays at 06:00', '0 6 * * 0'],
  ['Monthly, on the 1st at 04:00', '0 4 1 * *'],
  ['On demand only', 'on-demand'],
] as const;

interface Props extends Omit<TextInputProps, 'value' | 'onChange'> {
  value: string;
  /** The schedule's time zone. The default is UTC. */
  zone?: string | null;
  onChange: (schedule: string) => void;
}

/** A schedule that can be typed or chosen, with the next runs as the server computes them. */
export function ScheduleInput({ value, zone, onChange, error, ...input }: Props) {
  const can = useCan();
  const [when] = useDebouncedValue(value, 250);
  const [inZone] = useDebouncedValue(zone || null, 250);
  const asks = when.trim() !== '' && can('GET /schedule-runs');
  const { data, isPlaceholderData } = useGet(asks ? '/schedule-runs' : null, { when, zone: inZone }, 60_000);
  const preview = asks && when === value && !isPlaceholderData ? data : undefined;
  const runs = preview?.runs.map((run) => moment(run)).join(', ');
  return (
    <TextInput
      {...input}
      spellCheck={false}
      value={value}
      onChange={(event) => onChange(event.currentTarget.value)}
      error={error ?? preview?.problem}
      description={
        !preview || preview.problem
          ? 'A cron expression, or an interval such as every 6h.'
          : runs
            ? `Next runs: ${runs}`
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
            {presets.map(([text, schedule]) => (
              <Menu.Item key={schedule} onClick={() => onChange(schedule)}>
                {text}
              </Menu.Item>
            ))}
          </Menu.Dropdown>
        </Menu>
      }
    />
  );
}

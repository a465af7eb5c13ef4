import { Group, Text } from '@mantine/core';
import { useGet } from '../api/hooks';
import type { BackupDay, Thing } from '../api/management';
import './backupDays.css';
import { count, moment } from './format';
import { ProblemNote } from './ProblemNote';
import { browserZone } from './timeZone';

const meanings = { ok: 'backed up', warn: 'partly failed or incomplete', bad: 'failed or missed', calm: 'no run' };

function toneOf({ completed, incomplete, failed }: BackupDay): keyof typeof meanings {
  if (completed + incomplete === 0) return failed > 0 ? 'bad' : 'calm';
  return incomplete + failed > 0 ? 'warn' : 'ok';
}

/** One cell for each day. The results differ in shape as well as in color. */
function BackupDays({ starts, days }: { starts: string[]; days: BackupDay[] }) {
  const summary = Object.entries(meanings).map(
    ([tone, meaning]) => `${meaning}: ${count(days.filter((day) => toneOf(day) === tone).length, 'day')}`,
  );
  return (
    <div className="backup-days" role="img" aria-label={summary.join(', ')}>
      {days.map((day, i) => {
        const runs = `${day.completed} completed, ${day.incomplete} incomplete, ${day.failed} failed or missed`;
        return (
          <span
            key={i}
            className={`backup-day tone-${toneOf(day)}`}
            title={`${moment(starts[i]).slice(0, 10)}: ${runs}`}
          />
        );
      })}
    </div>
  );
}

const useCalendar = () => useGet('/backup-calendar', { zone: browserZone() }, 15_000);

/** Draws the last 30 days of a policy's item. */
export function useBackupDays() {
  const calendar = useCalendar().data;
  return (row: Thing) => {
    const item = calendar?.items.find(({ policy, key }) => policy === row.policy && key === row.key);
    return calendar && item && <BackupDays starts={calendar.days} days={item.days} />;
  };
}

export function BackupDaysLegend() {
  const { error } = useCalendar();
  if (error) return <ProblemNote error={error} />;
  return (
    <Group gap="sm">
      <Text size="xs" c="dimmed">
        The last 30 days, with today on the right:
      </Text>
      {Object.entries(meanings).map(([tone, meaning]) => (
        <Group key={tone} gap={4}>
          <span className={`backup-day tone-${tone}`} />
          <Text size="xs" c="dimmed">
            {meaning}
          </Text>
        </Group>
      ))}
    </Group>
  );
}

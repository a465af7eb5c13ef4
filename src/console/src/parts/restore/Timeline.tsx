import { Button, Group, Text, TextInput, Title } from '@mantine/core';
import { useState } from 'react';
import { State } from '../Badge';
import { meaningOf } from '../Consistency';
import { moment, zoneName } from '../format';
import { ProblemNote } from '../ProblemNote';
import { Link, setQuery, usePlace } from '../router';
import { useNow } from '../When';
import { restoreLink, type RestoreAddress } from './links';
import { addDays, byDay, dayOf, endOf, newestFirst, type RestorePoint } from './points';
import { Waiting } from './Step';

export const pageSize = 60;

const levels = new Map([
  ['application', 'Application-consistent'],
  ['crash', 'Crash-consistent'],
  ['live', 'Read live'],
]);
const levelOf = (consistency: string) => levels.get(consistency) ?? 'Consistency unknown';

/** The end of the day to which the user has jumped. */
export const useTimelineEnd = () => endOf(usePlace().query.get('day') ?? '');

export function PointLabel({ point, withDay }: { point: RestorePoint; withDay?: boolean }) {
  return (
    <>
      <time dateTime={point.taken}>
        {withDay ? moment(point.taken, true) : moment(point.taken, 'seconds').slice(11)}
      </time>
      <State
        of={point.consistency}
        tone={point.consistency === 'application' ? 'ok' : 'calm'}
        text={levelOf(point.consistency)}
      />
      {point.verified && <State of="ok" text="Verified" />}
      {point.warnings.map((text) => (
        <State key={text} of="warning" text={text} />
      ))}
      {point.detail && <bdi>{point.detail}</bdi>}
    </>
  );
}

interface Props {
  points: RestorePoint[];
  address: RestoreAddress;
  pending: boolean;
  error: unknown;
  /** Loads the next page, if the service has one. */
  more?: (() => void) | null;
}

export function Timeline({ points, address, pending, error, more }: Props) {
  const day = usePlace().query.get('day') ?? '';
  const end = useTimelineEnd();
  const [limit, setLimit] = useState(pageSize);
  const today = dayOf(useNow());
  const yesterday = dayOf(addDays(today, -1));
  const matching = points.filter(({ taken }) => !end || Date.parse(taken) < Date.parse(end)).sort(newestFirst);
  const shown = matching.slice(0, limit);
  const nameOf = (one: string) =>
    one === today
      ? 'Today'
      : one === yesterday
        ? 'Yesterday'
        : addDays(one, 0).toLocaleDateString('en', { weekday: 'long' });
  const showOlder = () => {
    setLimit(limit + pageSize);
    more?.();
  };
  return (
    <>
      <Group gap="xs" align="flex-end">
        <TextInput
          type="date"
          size="xs"
          label="Go to day"
          value={day}
          onChange={(event) => setQuery({ day: event.currentTarget.value })}
        />
        <Button variant="default" onClick={() => setQuery({ day: yesterday })}>
          Yesterday
        </Button>
        <Button variant="default" onClick={() => setQuery({ day: null })}>
          Newest
        </Button>
      </Group>
      <ProblemNote error={error} />
      {pending && shown.length === 0 && <Waiting>Loading restore points…</Waiting>}
      {!pending && !error && shown.length === 0 && (
        <Text size="sm">No restore points{day && ` on or before ${day}`}.</Text>
      )}
      <ol className="restore-timeline" aria-label="Restore points">
        {byDay(shown).map(([one, ofDay]) => (
          <li key={one}>
            <Title order={3}>
              {nameOf(one)}, {one}
            </Title>
            <ul aria-label={`${nameOf(one)}, ${one}`}>
              {ofDay.map((point) => (
                <li key={point.id}>
                  <Link to={restoreLink({ ...address, snapshot: point.id })}>
                    <PointLabel point={point} />
                  </Link>
                </li>
              ))}
            </ul>
          </li>
        ))}
      </ol>
      {(more || matching.length > limit) && (
        <Group>
          <Button variant="default" onClick={showOlder}>
            Show older
          </Button>
        </Group>
      )}
      <Text size="xs" c="dimmed" component="div">
        {[...new Set(shown.map(({ consistency }) => consistency))].map((level) => (
          <div key={level}>
            {levelOf(level)}: {meaningOf(level)}
          </div>
        ))}
        Times are in {zoneName()}.
      </Text>
    </>
  );
}

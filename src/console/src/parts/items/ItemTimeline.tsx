import { Group, Stack, Text } from '@mantine/core';
import type { ItemDetail, TimelineLane } from '../../api/items';
import { count, moment, words, zoneName } from '../format';
import { restoreLink } from '../restore/links';
import { Link, setQuery, usePlace } from '../router';
import { useNow } from '../When';
import { axisOf, pointsOf, pointTones } from './timeline';
import './timeline.css';

type Axis = ReturnType<typeof axisOf>;

const period = (from: string, until: string) => `${moment(from, 'seconds')} to ${moment(until, 'seconds')}`;

/** Draws an item's restore points, with a lane for each vault. The table and the notes say the same in words. */
export function ItemTimeline({ item, before }: { item: ItemDetail; before: string | null }) {
  const now = useNow();
  const { lanes, forks } = item;
  const axis = axisOf(lanes, Date.parse(before ?? '') || now);
  const logs = lanes.flatMap((lane) => lane.logs);
  const legend = [
    ...[...new Set(pointsOf(lanes).map(({ point }) => point.state))].map((state) => ({
      text: words(state),
      className: `timeline-mark ${state} tone-${pointTones[state]}`,
    })),
    logs.some(({ gap }) => !gap) && { text: 'Log', className: 'timeline-period log' },
    logs.some(({ gap }) => gap) && { text: 'Gap in the log', className: 'timeline-period gap' },
    forks.length > 0 && { text: 'Abandoned by a recovery', className: 'timeline-period fork' },
  ].filter((entry) => entry !== false);
  return (
    <Stack gap="xs" className="inside timeline" role="group" aria-label="Timeline">
      {lanes.map((lane) => (
        <Lane key={lane.vault} {...{ lane, forks, axis }} />
      ))}
      <Group justify="space-between" className="timeline-axis">
        <span>{moment(axis.start)}</span>
        <span>
          {moment(axis.end)} ({zoneName()})
        </span>
      </Group>
      <Group gap="md" className="timeline-legend">
        {legend.map(({ text, className }) => (
          <Group key={text} gap={6}>
            <span className={className} />
            {text}
          </Group>
        ))}
      </Group>
      {forks.map(({ point, at }) => (
        <Text key={point + at} size="sm">
          At {moment(at, 'seconds')}, a recovery went back to {moment(point, 'seconds')}.
        </Text>
      ))}
    </Stack>
  );
}

function Lane({ lane, forks, axis }: { lane: TimelineLane; forks: ItemDetail['forks']; axis: Axis }) {
  const selected = usePlace().query.get('point');
  const { vault, points, logs, problem } = lane;
  const periods = [
    ...forks.map(({ point, at }) => ({ kind: 'fork', from: point, until: at })),
    ...logs.map(({ from, until, gap }) => ({ kind: gap ? 'gap' : 'log', from, until })),
  ];
  const database = points.find((point) => point.database)?.database;
  // Routine points first, so that they do not cover the others.
  const marks = [...points].reverse().sort((a, b) => Number(a.state !== 'sound') - Number(b.state !== 'sound'));
  return (
    <div role="group" aria-label={`Vault ${vault}`}>
      <Group gap="2px 12px" align="baseline">
        <Text size="sm" fw={600}>
          {vault}
        </Text>
        <Text size="xs" c="dimmed">
          {count(points.length, 'restore point')}
        </Text>
        {database && logs.some(({ gap }) => !gap) && (
          <Text size="xs">
            <Link to={restoreLink({ vault, database })}>Restore to a point in time</Link>
          </Text>
        )}
      </Group>
      <div className="timeline-lane">
        <div>
          {periods.map(({ kind, from, until }) => {
            const style = axis.span(from, until);
            const title = period(from, until);
            return (
              style && <span key={kind + from + until} className={`timeline-period ${kind}`} {...{ style, title }} />
            );
          })}
          {marks.map(({ id, time, state }) => (
            <button
              key={id}
              type="button"
              tabIndex={-1}
              className={`timeline-mark ${state} tone-${pointTones[state]}`}
              style={axis.place(time)}
              title={`${moment(time, 'seconds')}: ${state}`}
              aria-pressed={id === selected}
              onClick={() => setQuery({ point: id === selected ? null : id })}
            />
          ))}
        </div>
      </div>
      {problem && <Text size="sm">Its snapshots do not count: {problem}</Text>}
      {logs
        .filter(({ gap }) => gap)
        .map(({ from, until, gap }) => (
          <Text key={from + until} size="sm">
            Gap in the log from {period(from, until)}: {gap}
          </Text>
        ))}
    </div>
  );
}

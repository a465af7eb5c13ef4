import type { PointState, TimelineLane, TimelinePoint } from '../../api/items';
import type { Tone } from '../tone';

export interface PointInVault {
  vault: string;
  point: TimelinePoint;
}

export const pointTones: Record<PointState, Tone> = {
  sound: 'ok',
  suspect: 'bad',
  damaged: 'bad',
  missing: 'bad',
  incomplete: 'warn',
  unconfirmed: 'warn',
  abandoned: 'calm',
  ineligible: 'calm',
};

/** The points of all lanes, the newest first. The copies of one point follow the order of the lanes. */
export const pointsOf = (lanes: TimelineLane[]): PointInVault[] =>
  lanes
    .flatMap(({ vault, points }) => points.map((point) => ({ vault, point })))
    .sort((a, b) => Date.parse(b.point.time) - Date.parse(a.point.time));

/** A sound copy of the last point before a suspect change. */
export const pointBeforeChange = (lanes: TimelineLane[]) =>
  pointsOf(lanes).find(({ point }) => point.precedesSuspectChange && point.state === 'sound');

const minimumSpanMs = 60_000;

/** The period from the oldest point to a time. A point that is dated in the future extends it. */
export function axisOf(lanes: TimelineLane[], until: number) {
  const times = lanes.flatMap(({ points }) => points.map(({ time }) => Date.parse(time)));
  const end = Math.max(until, ...times);
  const start = Math.min(end - minimumSpanMs, ...times);
  const percentOf = (at: string) => Math.min(100, Math.max(0, (100 * (Date.parse(at) - start)) / (end - start)));
  return {
    start,
    end,
    place: (at: string) => ({ left: `${percentOf(at)}%` }),
    /** Null for a period outside the axis. */
    span: (from: string, to: string) =>
      Date.parse(to) < start || Date.parse(from) > end
        ? null
        : { left: `${percentOf(from)}%`, width: `${percentOf(to) - percentOf(from)}%` },
  };
}

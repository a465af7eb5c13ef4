import { useGet } from '../api/hooks';
import { Chart } from './Chart';
import { Panel } from './Panel';
import { ProblemNote } from './ProblemNote';
import { useNow } from './When';

interface Props {
  kind: string;
  title: string;
  days: number;
  /** Draws the largest value of each step instead of the mean. */
  worst?: boolean;
}

const maxSeries = 20;

/** One of the service's charts, up to now. */
export function ChartPanel({ kind, title, days, worst }: Props) {
  // Rounded to the minute, so that a return to the page uses the cached response.
  const from = new Date(Math.ceil(useNow() / 60_000) * 60_000 - days * 86_400_000).toISOString();
  const { data, error } = useGet('/charts/{chart}', { chart: kind, from });
  const empty = data && !data.series.some((series) => series.points.length > 0);
  return (
    <Panel title={data?.series.length === maxSeries ? `${title} (the ${maxSeries} most recent)` : title}>
      <ProblemNote error={data ? null : error} />
      {empty && <div className="empty">No data for this period.</div>}
      {data && !empty && (
        <Chart
          series={data.series.map((line) => ({ ...line, name: line.displayName ?? line.name }))}
          label={title}
          worst={worst}
        />
      )}
    </Panel>
  );
}

import { Code, Tabs } from '@mantine/core';
import { useCan } from '../../api/features';
import type { RunInfo } from '../../api/jobs';
import type { SyncDetail } from '../../api/syncs';
import { call } from '../../api/world';
import { State } from '../Badge';
import { NodeLink } from '../ConsoleLink';
import { DataTable, type Column } from '../DataTable';
import { moment } from '../format';
import { setQuery, usePlace } from '../router';
import { SyncConflicts, SyncLocks } from './SyncFiles';
import { SyncTrial } from './SyncTrial';
import { SyncVersions } from './SyncVersions';

const runColumns: Column<RunInfo>[] = [
  { title: 'Scheduled', cell: (row) => moment(row.due), look: 'tight' },
  { title: 'State', cell: (row) => <State of={row.status} />, look: 'tight' },
  { title: 'Node', cell: (row) => <NodeLink name={row.node} />, look: 'tight' },
  { title: 'Result', cell: (row) => row.reason, look: 'wide' },
];

/** Only the open tab is loaded, because some of them read from the endpoints. */
export function SyncTabs({ detail: { sync, runs, declaration } }: { detail: SyncDetail }) {
  const can = useCan();
  const params = { sync: sync.name };
  const tabs = [
    { value: 'conflicts', title: 'Conflicts', content: <SyncConflicts sync={sync.name} /> },
    { value: 'locks', title: 'Locks', hidden: !sync.locking, content: <SyncLocks sync={sync.name} /> },
    { value: 'versions', title: 'Kept versions', content: <SyncVersions sync={sync} /> },
    {
      value: 'runs',
      title: 'Runs',
      content: (
        <DataTable label="Runs" columns={runColumns} rows={runs} rowKey={(row) => row.id} empty="No finished runs." />
      ),
    },
    {
      value: 'test',
      title: 'Test and preview',
      hidden: !can('POST /syncs/{sync}/test'),
      content: (
        <div className="inside">
          <SyncTrial
            test={() => call('POST /syncs/{sync}/test', { params })}
            preview={() => call('POST /syncs/{sync}/preview', { params })}
          />
        </div>
      ),
    },
    {
      value: 'configuration',
      title: 'Configuration',
      content: (
        <Code block tabIndex={0} aria-label="Configuration">
          {declaration}
        </Code>
      ),
    },
  ].filter((tab) => !tab.hidden);
  const wanted = usePlace().query.get('tab');
  return (
    <Tabs
      value={tabs.some((tab) => tab.value === wanted) ? wanted : 'conflicts'}
      onChange={(tab) => setQuery({ tab })}
      keepMounted={false}
    >
      <Tabs.List mb="sm">
        {tabs.map(({ value, title }) => (
          <Tabs.Tab key={value} value={value}>
            {title}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      {tabs.map(({ value, content }) => (
        <Tabs.Panel key={value} value={value} className="panel">
          {content}
        </Tabs.Panel>
      ))}
    </Tabs>
  );
}

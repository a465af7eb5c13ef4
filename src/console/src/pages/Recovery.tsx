import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { NodeLink, RoleLink } from '../parts/ConsoleLink';
import { Facts } from '../parts/Facts';
import { LastOutput } from '../parts/logs/LastOutput';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { kindNames } from '../parts/recoveries';
import { RecoveryActions } from '../parts/RecoveryActions';
import { RecoveryDisks } from '../parts/RecoveryDisks';
import { changesOf, RecoveryActivity, RecoveryLocation, RecoveryState } from '../parts/RecoveryStatus';
import { go } from '../parts/router';
import { VmScreen } from '../parts/VmScreen';

const trail = [{ to: '/recoveries', text: 'Recoveries' }];

export function Recovery({ recovery }: { recovery: string }) {
  const can = useCan();
  const { data, error } = useGet('/recoveries/{recovery}', { recovery }, 1_000);
  if (!data)
    return (
      <PageFrame title={recovery} trail={trail}>
        <ProblemNote error={error} />
      </PageFrame>
    );
  const runs = (...kinds: string[]) => Boolean(data.status) && kinds.includes(data.kind);
  const database = data.status?.database;
  const disks = data.status?.disks ?? [];
  return (
    <PageFrame
      title={data.name}
      trail={trail}
      badge={<RecoveryState of={data} />}
      actions={<RecoveryActions recovery={data} onDiscarded={() => go('/recoveries')} />}
    >
      <ProblemNote error={error} />
      {runs('vm') && can('GET /recoveries/{recovery}/screen') && <VmScreen recovery={data.id} />}
      <Panel title={kindNames[data.kind]}>
        <Facts
          of={[
            ['Location', <RecoveryLocation key="location" of={data} />],
            ['Activity', <RecoveryActivity key="activity" of={data} />],
            ['Changes', changesOf(data)],
            ['Node', <NodeLink key="node" name={data.node} />],
            ['Role', data.role && <RoleLink key="role" name={data.role} />],
            ['Vault', data.vault],
            [
              'Snapshots',
              <span key="snapshots" className="mono">
                {data.snapshots.join(', ')}
              </span>,
            ],
            [
              'State directory',
              <span key="state" className="mono">
                {data.stateDirectory}
              </span>,
            ],
          ]}
        />
        {data.role && <LastOutput role={data.role} />}
      </Panel>
      {database && (
        <Panel title="Database">
          <Facts
            of={[
              ['Name', database.name],
              ['Server', `This recovery runs no server. Unless one is running already, start it on ${data.node}.`],
              [
                'Start command',
                database.startCommand && (
                  <span key="command" className="mono">
                    {database.startCommand}
                  </span>
                ),
              ],
            ]}
          />
        </Panel>
      )}
      {disks.length > 0 && (
        <Panel title="Disks">
          <Facts
            of={disks.map((disk) => [
              `${data.kind === 'iscsi' ? 'LUN' : 'Disk'} ${disk.number}`,
              <>
                {disk.hasOverlay ? 'Overlay ' : disk.snapshot ? 'Moved to ' : 'Image file '}
                <span className="mono">{disk.path}</span>
              </>,
            ])}
          />
        </Panel>
      )}
      {runs('vm', 'iscsi') && can('POST /recoveries/{recovery}/backup') && <RecoveryDisks recovery={data} />}
    </PageFrame>
  );
}

import { PageFrame } from '../parts/PageFrame';
import { DatabaseFlow } from '../parts/restore/DatabaseFlow';
import { FleetFlow } from '../parts/restore/FleetFlow';
import { restoreLink } from '../parts/restore/links';
import { Redirect } from '../parts/restore/Redirect';
import { SnapshotFlow } from '../parts/restore/SnapshotFlow';
import { DatabaseList, SourceList } from '../parts/restore/SourceList';
import { usePlace } from '../parts/router';

export function Restore() {
  return (
    <PageFrame
      title="Restore"
      lead="Choose what to restore, from when, how and where. Nothing is written until you accept the preview."
    >
      <Steps />
    </PageFrame>
  );
}

function Steps() {
  const { vault, machine, database, kind, snapshot = null, source = snapshot } = Object.fromEntries(usePlace().query);
  const key = [vault, machine, database, source].join('\n');
  if (machine) return <FleetFlow key={machine} machine={machine} snapshot={snapshot} />;
  if (vault && database) return <DatabaseFlow key={key} vault={vault} name={database} />;
  if (vault && source) return <SnapshotFlow key={key} vault={vault} source={source} snapshot={snapshot} />;
  return vault && kind === 'database' ? <DatabaseList key={key} vault={vault} /> : <SourceList />;
}

/** The addresses that name a snapshot, or a vault's databases, in their path. */
export function RestoreAlias({
  vault,
  name,
  id,
  snapshot = id,
}: Partial<Record<'vault' | 'snapshot' | 'name' | 'id', string>>) {
  const query = Object.fromEntries(usePlace().query);
  return (
    <Redirect to={restoreLink({ ...query, vault, machine: name, snapshot, kind: snapshot ? undefined : 'database' })} />
  );
}

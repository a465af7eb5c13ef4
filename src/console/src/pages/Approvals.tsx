import { Group, Stack, Text } from '@mantine/core';
import { useCan } from '../api/features';
import { useGet, useList } from '../api/hooks';
import type { Approval } from '../api/management';
import { Act } from '../parts/Act';
import { State } from '../parts/Badge';
import { DataTable } from '../parts/DataTable';
import { PageFrame } from '../parts/PageFrame';
import { ProblemNote } from '../parts/ProblemNote';
import { When } from '../parts/When';

const touches = ['/approvals', '/overview', '/settings', '/acts', '/cluster', '/roles', '/nodes', '/policies', '/vaults', '/people'];

/** Destructive acts that wait for a second person. */
export function Approvals() {
  const rows = useList('/approvals');
  return (
    <PageFrame title="Approvals" lead="Requests that need approval by a second administrator. You cannot approve your own requests.">
      <div className="panel">
        <DataTable<Approval> label="Approvals" rows={rows.items} error={rows.error} pending={rows.pending} rowKey={row => row.id} empty="No approval requests." columns={[
          { title: 'Action', cell: row => <>{row.what}{row.outcome && row.state !== 'done' && <Text size="xs" c="dimmed">{row.outcome}</Text>}</>, look: 'wide' },
          { title: 'Requested by', cell: row => row.askedBy, look: 'tight' },
          { title: 'Reason', cell: row => row.reason ?? '–', when: rows.items.some(row => row.reason) },
          { title: 'Requested', cell: row => <When at={row.at} />, look: 'tight' },
          { title: 'Expires', cell: row => (row.state === 'waiting' ? <When at={row.expires} /> : '–'), look: 'tight' },
          { title: 'State', cell: row => <><State of={row.state} />{row.decidedBy && <Text size="xs" c="dimmed">{row.decidedBy}</Text>}</>, look: 'tight' },
          { title: '', cell: row => row.state === 'waiting' && <Decide approval={row} /> },
        ]} />
      </div>
    </PageFrame>
  );
}

function Decide({ approval }: { approval: Approval }) {
  return (
    <Group gap={6} wrap="nowrap">
      {!approval.own && (
        <Act size="compact-xs" needs="POST /approvals/{id}/approve" label={`Approve: ${approval.what}`} touches={touches}
          params={{ id: approval.id }} body={{ digest: approval.digest }}
          confirm={{ title: 'Approve', verb: 'Approve', danger: true, children: <Details approval={approval} /> }}>Approve…</Act>
      )}
      <Act size="compact-xs" needs="POST /approvals/{id}/refuse" label={`${approval.own ? 'Withdraw' : 'Reject'}: ${approval.what}`} params={{ id: approval.id }} body={{}} touches={touches}>{approval.own ? 'Withdraw' : 'Reject'}</Act>
    </Group>
  );
}

/** All that was asked for: what is approved is exactly this. */
function Details({ approval }: { approval: Approval }) {
  const can = useCan();
  const { data, error } = useGet(can('GET /approvals/{id}') ? '/approvals/{id}' : null, { id: approval.id });
  return (
    <Stack gap={6}>
      <Text size="sm">{approval.what}, requested by {approval.askedBy}{approval.reason ? `: ${approval.reason}` : '.'} It runs as soon as you approve it.</Text>
      <Text size="sm" className="mono" style={{ overflowWrap: 'anywhere' }}>{approval.method} {approval.path}</Text>
      {data?.body && <pre className="mono" tabIndex={0} aria-label="Request body" style={{ maxHeight: 240, overflow: 'auto', margin: 0 }}>{data.body}</pre>}
      <ProblemNote error={error} />
    </Stack>
  );
}

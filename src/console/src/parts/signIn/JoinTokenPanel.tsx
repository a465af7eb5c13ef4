import { useGet } from '../../api/hooks';
import { Act } from '../Act';
import { DataTable } from '../DataTable';
import { Panel } from '../Panel';
import { When } from '../When';

/** The join tokens that can still be used. It is hidden while there are none. */
export function JoinTokenPanel() {
  const tokens = useGet('/join-tokens');
  if (!tokens.data?.length) return null;
  const revoke = ({ id }: { id: string }) => (
    <Act
      size="compact-xs"
      needs="DELETE /join-tokens/{id}"
      label={`Revoke join token ${id}`}
      params={{ id }}
      touches={['/join-tokens']}
      confirm={{ title: `Revoke join token ${id}`, verb: 'Revoke' }}
    >
      Revoke
    </Act>
  );
  return (
    <Panel title="Unused join tokens" flush>
      <DataTable<(typeof tokens.data)[number]>
        label="Unused join tokens"
        rows={tokens.data}
        rowKey={(row) => row.id}
        empty="No unused join tokens."
        columns={[
          { title: 'ID', cell: (row) => <span className="mono">{row.id}</span> },
          { title: 'Expires', cell: (row) => <When at={row.expires} absolute /> },
          { title: '', cell: revoke },
        ]}
      />
    </Panel>
  );
}

import { Button, Text } from '@mantine/core';
import { useState } from 'react';
import type { SsoUserInfo } from '../../../generated/api';
import { useGet } from '../../api/hooks';
import { Act } from '../Act';
import { DataTable } from '../DataTable';
import { Facts } from '../Facts';
import { Panel } from '../Panel';
import { ProblemNote } from '../ProblemNote';
import { When } from '../When';
import { SsoDialog } from './SsoDialog';
import { SsoLinks } from './SsoLinks';

const touches = ['/sso', '/session/options', '/tokens'];

/** The settings, users and links of single sign-on. */
export function SsoPanels() {
  const { data, error } = useGet('/sso');
  const [editing, setEditing] = useState(false);
  const sso = data?.settings;
  const failure = data?.lastFailure;
  const actions = data && (
    <>
      <Button variant="default" onClick={() => setEditing(true)}>
        Configure…
      </Button>
      {sso && (
        <Act
          needs="DELETE /sso"
          touches={touches}
          confirm={{
            title: 'Turn off single sign-on',
            verb: 'Turn off',
            typed: sso.clientId,
            children: <Text size="sm">The sessions and API tokens of all SSO users are revoked.</Text>,
          }}
        >
          Turn off…
        </Act>
      )}
    </>
  );
  return (
    <>
      <Panel title="Single sign-on" actions={actions}>
        <ProblemNote error={error} />
        {data && !sso && (
          <Text size="sm">Off. Users can sign in through an OpenID Connect provider once you configure it.</Text>
        )}
        {sso && (
          <Facts
            of={[
              ['Issuer', sso.issuer],
              ['Client ID', sso.clientId],
              ['Redirect URI', data.redirectUri],
              ['Groups', sso.groups.map((group) => `${group.name}: ${group.level}`).join(', ')],
              [
                'Last failure',
                failure && (
                  <>
                    <When at={failure.at} />: {failure.reason}
                  </>
                ),
              ],
            ]}
          />
        )}
        {editing && <SsoDialog present={sso ?? null} onClose={() => setEditing(false)} />}
      </Panel>
      {sso && <SsoUsers users={data.users} />}
      {data && (sso || data.links.length > 0) && <SsoLinks status={data} />}
    </>
  );
}

function SsoUsers({ users }: { users: SsoUserInfo[] }) {
  const revoke = ({ id, name }: SsoUserInfo) => (
    <Act
      size="compact-xs"
      needs="DELETE /sso/users/{id}"
      label={`Revoke access for ${name}`}
      params={{ id }}
      touches={touches}
      confirm={{
        title: `Revoke access for ${name}`,
        verb: 'Revoke',
        danger: true,
        children: (
          <Text size="sm">
            Their sessions and API tokens end now. To prevent a new sign-in, remove them from their groups at the
            provider.
          </Text>
        ),
      }}
    >
      Revoke
    </Act>
  );
  return (
    <Panel title="SSO users" flush>
      <DataTable<SsoUserInfo>
        label="SSO users"
        rows={users}
        rowKey={(row) => row.id}
        find={(row) => `${row.name} ${row.subject} ${row.id}`}
        empty="No one has signed in yet."
        columns={[
          { title: 'Name', cell: (row) => row.name },
          { title: 'Access level', cell: (row) => row.level, look: 'tight' },
          { title: 'Subject', cell: (row) => row.subject },
          { title: 'ID', cell: (row) => <span className="mono">{row.id}</span>, look: 'tight' },
          { title: 'Last sign-in', cell: (row) => <When at={row.lastSignIn} />, look: 'tight' },
          { title: '', cell: revoke },
        ]}
      />
    </Panel>
  );
}

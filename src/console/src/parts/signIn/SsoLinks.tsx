import { Autocomplete, Button, Select, Text } from '@mantine/core';
import { useState } from 'react';
import type { SsoLink, SsoStatus } from '../../../generated/api';
import { useSecondPerson } from '../../api/acts';
import { useChange, useList } from '../../api/hooks';
import { Act } from '../Act';
import { ConfirmDialog } from '../ConfirmDialog';
import { DataTable } from '../DataTable';
import { Panel } from '../Panel';
import { told } from '../told';

/** Which local users and SSO users are the same person. */
export function SsoLinks({ status }: { status: SsoStatus }) {
  const [adding, setAdding] = useState(false);
  const unlink = ({ user }: SsoLink) => (
    <Act
      size="compact-xs"
      needs="DELETE /sso/links/{name}"
      label={`Unlink ${user}`}
      params={{ name: user }}
      touches={['/sso']}
      confirm={{
        title: `Unlink ${user}`,
        verb: 'Unlink',
        children: <Text size="sm">The two accounts can then approve each other&apos;s requests.</Text>,
      }}
    >
      Unlink
    </Act>
  );
  return (
    <Panel
      title="Linked accounts"
      flush
      actions={
        status.settings && (
          <Button variant="default" onClick={() => setAdding(true)}>
            Link accounts…
          </Button>
        )
      }
    >
      <DataTable<SsoLink>
        label="Linked accounts"
        rows={status.links}
        rowKey={(row) => row.user}
        empty="Link the accounts of anyone who has two, so that they cannot approve their own requests."
        columns={[
          { title: 'Local user', cell: (row) => row.user },
          { title: 'Subject', cell: (row) => row.subject },
          { title: 'Issuer', cell: (row) => row.issuer },
          { title: '', cell: unlink },
        ]}
      />
      {adding && <LinkDialog subjects={status.users.map((user) => user.subject)} onClose={() => setAdding(false)} />}
    </Panel>
  );
}

function LinkDialog({ subjects, onClose }: { subjects: string[]; onClose: () => void }) {
  const users = useList('/people').items.map((user) => user.name);
  const [name, setName] = useState<string | null>(null);
  const [subject, setSubject] = useState('');
  const change = useChange('PUT /sso/links/{name}', ['/sso']);
  const secondPerson = useSecondPerson()('PUT /sso/links/{name}');
  const save = async (reason: string) => {
    if (name === null) throw new Error('Choose a local user.');
    told(await change.mutateAsync({ params: { name }, body: { subject }, reason }), 'Linked.');
  };
  return (
    <ConfirmDialog title="Link accounts" verb="Link" secondPerson={secondPerson} onConfirm={save} onClose={onClose}>
      <Select label="Local user" required data={users} value={name} onChange={setName} />
      <Autocomplete
        label="Subject"
        description="The same person's sub claim at the provider."
        required
        limit={10}
        data={subjects}
        value={subject}
        onChange={setSubject}
      />
    </ConfirmDialog>
  );
}

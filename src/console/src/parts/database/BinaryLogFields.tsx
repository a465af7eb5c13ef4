import { Checkbox, TextInput } from '@mantine/core';
import type { PolicyThing } from '../../api/management';

type Server = NonNullable<PolicyThing['server']>;

/** The settings of a MariaDB or MySQL server in a policy. */
export function BinaryLogFields({ server, onChange }: { server: Server; onChange: (server: Server) => void }) {
  const text = (key: 'user' | 'passwordSecret' | 'optionFile', label: string, description: string) => (
    <TextInput
      label={label}
      description={description}
      value={server[key] ?? ''}
      onChange={(event) => onChange({ ...server, [key]: event.currentTarget.value || undefined })}
    />
  );
  return (
    <>
      <Checkbox
        label="Back up the binary log"
        description="Needed for point-in-time recovery. The server needs log_bin."
        checked={server.binaryLog ?? false}
        onChange={(event) => onChange({ ...server, binaryLog: event.currentTarget.checked || undefined })}
      />
      {server.binaryLog && (
        <Checkbox
          label="Accept statements"
          description="Without binlog_format=ROW, a replay can give other rows than the server had."
          checked={server.acceptStatements ?? false}
          onChange={(event) => onChange({ ...server, acceptStatements: event.currentTarget.checked || undefined })}
        />
      )}
      {text('user', 'Database user', 'Default: root.')}
      {text('passwordSecret', 'Password secret', 'The name of a cluster secret. Default: no password.')}
      {text('optionFile', 'Option file', 'Instead of a secret: a file with the user and password under [client].')}
    </>
  );
}

import type { DatabaseServerProcess } from '../../../generated/api';

/** Declares a role that runs a restored PostgreSQL server on the node that has its files. */
export async function serverRole(server: DatabaseServerProcess, node: string): Promise<string> {
  const { stringify } = await import('yaml');
  const database = {
    type: 'process',
    user: server.user,
    command: server.command,
    'stop-signal': 'INT',
    // The start includes replaying all WAL up to the target.
    'start-timeout': '1h',
    probes: [{ command: server.readinessCommand, for: 'readiness' }],
  };
  // A new name, because applying an existing one would replace that role.
  const name = `restored-${Date.now().toString(36)}`;
  return stringify({ roles: { [name]: { 'possible-owners': [node], resources: { database } } } });
}

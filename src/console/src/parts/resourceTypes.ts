export interface PropertyField {
  name: string;
  label: string;
  help?: string;
  required?: boolean;
  /** command: one line, split into words. list: separated by commas. choice: one of these. */
  kind?: 'command' | 'list' | 'directory';
  choices?: string[];
  example?: string;
}

/** What the guided form asks for each type. Everything else a type can have is in the text; the service checks both alike. */
export const resourceTypes: { type: string; text: string; fields: PropertyField[] }[] = [
  { type: 'process', text: 'Process', fields: [
    { name: 'command', label: 'Command', kind: 'command', required: true, example: '/usr/sbin/nginx -g "daemon off;"', help: 'The program and its arguments; it must stay in the foreground.' },
    { name: 'user', label: 'Run as user', example: 'nobody', help: 'The default is nobody; enter root to run as root.' },
    { name: 'directory', label: 'Working directory', kind: 'directory', example: '/' },
  ] },
  { type: 'service', text: 'systemd service', fields: [{ name: 'service', label: 'Service', required: true, example: 'nginx', help: 'Disable the unit in systemd; the cluster starts it.' }] },
  { type: 'ip-address', text: 'Virtual IP address', fields: [
    { name: 'address', label: 'Address with prefix length', required: true, example: '10.0.0.100/24' },
    { name: 'interface', label: 'Interface', help: 'Defaults to the interface with an address in the same subnet.' },
  ] },
  { type: 'disk', text: 'Shared disk', fields: [
    { name: 'device', label: 'Device', required: true, example: 'UUID=…', help: 'UUID=…, a path under /dev, or an image file.' },
    { name: 'target', label: 'Mount point', kind: 'directory', required: true, example: '/srv/data' },
    { name: 'fence', label: 'Fencing method', choices: ['reservation', 'operator', 'power', 'lease'], help: 'reservation: the disk rejects writes from the failed owner. operator: wait for manual confirmation. power: use the node’s fence device. lease: rely on self-fencing. Defaults to reservation if the disk supports it, otherwise operator.' },
  ] },
  { type: 'network-name', text: 'Network name', fields: [
    { name: 'name', label: 'Name', required: true, example: 'files.example.com' },
    { name: 'server', label: 'DNS server for dynamic updates', help: 'If empty, the name is added only to the hosts file of each node.' },
  ] },
  { type: 'script', text: 'Script', fields: [
    { name: 'online', label: 'Start command', kind: 'command', required: true, example: '/srv/hook start' },
    { name: 'check', label: 'Health check command', kind: 'command', example: '/srv/hook check' },
    { name: 'offline', label: 'Stop command', kind: 'command', required: true, example: '/srv/hook stop' },
    { name: 'user', label: 'Run as user', example: 'nobody' },
  ] },
  { type: 'file-share', text: 'File share', fields: [
    { name: 'protocol', label: 'Protocol', required: true, choices: ['nfs', 'smb'] },
    { name: 'path', label: 'Directory', kind: 'directory', required: true, example: '/srv/data/share', help: 'Must be on a disk resource that this share depends on.' },
    { name: 'clients', label: 'NFS clients', kind: 'list', example: '10.0.0.0/24' },
    { name: 'users', label: 'SMB users', kind: 'list', help: 'Required for SMB, unless guests are allowed.' },
    { name: 'no-auth', label: 'Allow SMB guests', choices: ['no', 'yes'] },
  ] },
  { type: 'ocf', text: 'OCF resource agent', fields: [{ name: 'agent', label: 'Agent', required: true, example: 'ocf:heartbeat:IPaddr2', help: 'Runs as root. Add its parameters in the YAML editor.' }] },
  { type: 'vault-server', text: 'Vault server', fields: [
    { name: 'path', label: 'Directory', kind: 'directory', required: true, example: '/srv/vaults' },
    { name: 'port', label: 'Port', example: '8000' },
    { name: 'append-only', label: 'Append only', choices: ['no', 'yes'] },
    { name: 'users', label: 'Users file', example: '/srv/vaults.users', help: 'See holdfast vault-server user.' },
    { name: 'no-auth', label: 'Allow clients without credentials', choices: ['no', 'yes'] },
  ] },
];

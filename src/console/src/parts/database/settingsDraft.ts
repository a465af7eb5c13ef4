import type { DatabaseUpdateRequest, ReplicatedDatabase } from '../../api/databases';

type Settings = Pick<ReplicatedDatabase, 'parameters' | 'pgHba'>;

const quote = (value: string) => (/^[\w.-]+$/.test(value) ? value : `'${value.replaceAll("'", "''")}'`);
const unquote = (text: string) => /^'(.*)'$/.exec(text)?.[1]?.replaceAll("''", "'") ?? text;

const linesOf = (text: string) =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

/** The parameters as `name = value` lines. */
export const formatParameters = (parameters: Settings['parameters']) =>
  Object.entries(parameters)
    .map(([name, value]) => `${name} = ${quote(value)}`)
    .join('\n');

function parseParameters(text: string): Map<string, string> {
  const parameters = new Map<string, string>();
  for (const line of linesOf(text)) {
    const [, key, value] = /^([\w.]+)\s*=\s*(.+)$/.exec(line) ?? [];
    if (key === undefined || value === undefined) throw new Error(`Parameters: write "${line}" as name = value.`);
    const name = key.toLowerCase();
    if (parameters.has(name)) throw new Error(`Parameters: ${name} is set twice. Remove one line.`);
    parameters.set(name, unquote(value));
  }
  return parameters;
}

/** Only what the user edited, so that another administrator's change to something else is kept. */
export function changesTo(before: Settings, parameterText: string, pgHbaText: string): DatabaseUpdateRequest {
  const parameters = parseParameters(parameterText);
  const isPgHbaEdited = pgHbaText !== before.pgHba.join('\n');
  return {
    settings: {
      parameters: Object.fromEntries([...parameters].filter(([name, value]) => before.parameters[name] !== value)),
      pgHba: isPgHbaEdited ? linesOf(pgHbaText) : null,
    },
    resetParameters: Object.keys(before.parameters).filter((name) => !parameters.has(name)),
  };
}

/** The members' options and the write timeout, as the dialog edits them. */
export interface MemberOptions {
  writeTimeout: string;
  neverPromote: string[];
  neverSynchronous: string[];
  applyDelay: Record<string, string>;
}

export const optionsOf = ({ members, writeTimeout }: ReplicatedDatabase): MemberOptions => ({
  writeTimeout: writeTimeout ?? '',
  neverPromote: members.filter((member) => member.neverPromote).map((member) => member.node),
  neverSynchronous: members.filter((member) => member.neverSynchronous).map((member) => member.node),
  applyDelay: Object.fromEntries(members.map((member) => [member.node, member.applyDelay ?? ''])),
});

export function changedOptions(before: MemberOptions, after: MemberOptions): Partial<MemberOptions> {
  const isChanged = (key: keyof MemberOptions) => JSON.stringify(before[key]) !== JSON.stringify(after[key]);
  const delays = Object.entries(after.applyDelay).filter(([, delay]) => delay.trim() !== '');
  return {
    ...(isChanged('writeTimeout') && { writeTimeout: after.writeTimeout }),
    ...(isChanged('neverPromote') && { neverPromote: after.neverPromote }),
    ...(isChanged('neverSynchronous') && { neverSynchronous: after.neverSynchronous }),
    ...(isChanged('applyDelay') && { applyDelay: Object.fromEntries(delays) }),
  };
}

import { Text } from '@mantine/core';
import { useCan } from '../api/features';
import { useList } from '../api/hooks';
import type { PolicyStatusInfo } from '../api/management';
import { State } from './Badge';
import { ConsoleLink } from './ConsoleLink';

/** Looks up the status of a policy. It is undefined until the service has answered. */
export function usePolicyStatus(): (policy: string | null) => PolicyStatusInfo | undefined {
  const { items, error } = useList(useCan()('GET /policy-status') ? '/policy-status' : null, {}, 5_000);
  return (policy) => (error ? undefined : items.find((row) => row.policy === policy));
}

export const VaultUnreachable = () => <State of="unreachable" text="Vault unreachable" />;

export const PolicyBadge = ({ of }: { of: PolicyStatusInfo | undefined }) =>
  of?.status === 'unreachable' && !of.fleet ? <VaultUnreachable /> : <State of={of?.status} />;

export function PolicyReason({ of, size }: { of: PolicyStatusInfo | undefined; size: 'xs' | 'sm' }) {
  if (!of?.reason) return null;
  return (
    <Text size={size} c="dimmed" style={{ overflowWrap: 'anywhere' }}>
      {of.reason} {of.job && <ConsoleLink to={`/jobs/${of.job}`}>Show job</ConsoleLink>}
    </Text>
  );
}

import type { Policy } from '../api/management';

type Identity = Pick<Policy, 'name' | 'id'>;

/** Says why the editor cannot apply a draft whose name or ID was edited; null if it can. */
export function identityProblem(draft: Identity, stored: Identity): string | null {
  if (draft.name !== stored.name)
    return `The name must stay ${stored.name} here. Select Rename, so that its jobs and snapshots stay with it.`;
  const id = stored.id ?? stored.name;
  return (draft.id ?? id) === id ? null : `The ID must stay ${id}, because its jobs and snapshots record it.`;
}

/** The request that applies a draft. A new policy replaces none, and a stored one keeps its ID. */
export const toRequest = (draft: Policy, stored: Identity | null): Policy =>
  stored ? { ...draft, id: stored.id } : { ...draft, revision: 'none' };

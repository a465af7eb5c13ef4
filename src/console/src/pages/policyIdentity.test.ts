import { expect, test } from 'vitest';
import { emptyPolicy } from './policyDraft';
import { identityProblem, toRequest } from './policyIdentity';

const renamed = { name: 'gold', id: 'daily' };

test('the editor changes neither the name nor the ID of a stored policy', () => {
  expect(identityProblem({ name: 'gold' }, renamed)).toBeNull();
  expect(identityProblem(renamed, renamed)).toBeNull();
  expect(identityProblem({ ...renamed, name: 'silver' }, renamed)).not.toBeNull();
  expect(identityProblem({ ...renamed, id: 'weekly' }, renamed)).not.toBeNull();
});

test('a new policy replaces none, also after the YAML tab has dropped its revision', () => {
  expect(toRequest({ ...emptyPolicy, revision: undefined }, null).revision).toBe('none');
});

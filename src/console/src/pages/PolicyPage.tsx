import { Button } from '@mantine/core';
import { path } from '../api/client';
import { useCan } from '../api/features';
import { useGet } from '../api/hooks';
import { BackUpNow } from '../parts/BackUpNow';
import { clearDraft, hasDraft, policyDraftKey } from '../parts/drafts';
import { OperationTable } from '../parts/OperationTable';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { PolicyItems } from '../parts/policy/PolicyItems';
import { PolicyNextStep } from '../parts/policy/PolicyNextStep';
import { PolicySummary } from '../parts/policy/PolicySummary';
import { PolicyBadge, usePolicyStatus } from '../parts/PolicyStatus';
import { ProblemNote } from '../parts/ProblemNote';
import { PolicyActions } from '../parts/retention/PolicyActions';
import { UnconfirmedChanges } from '../parts/retention/UnconfirmedChanges';
import { go } from '../parts/router';

const trail = [{ to: '/policies', text: 'Policies' }];
const runsPerPage = 10;

/** The state of a policy: what is wrong, its items and its last runs. */
export function PolicyPage({ policy: name }: { policy: string }) {
  const can = useCan();
  const { data: policy, error } = useGet('/policies/{name}', { name });
  const status = usePolicyStatus()(name);
  if (!policy) {
    return (
      <PageFrame title={name} trail={trail}>
        <ProblemNote error={error} />
      </PageFrame>
    );
  }

  const draft = policyDraftKey(name);
  const leave = (to: string) => {
    clearDraft(draft);
    go(to);
  };
  const actions = (
    <>
      <BackUpNow policy={policy} variant="filled" />
      <Button variant="default" onClick={() => go(path`/policies/${name}/edit`)}>
        {can('PUT /policies/{name}') ? 'Edit' : 'Show settings'}
      </Button>
      <PolicyActions name={name} draftName={name} hasDraft={hasDraft(draft)} onLeave={leave} />
    </>
  );
  return (
    <PageFrame
      title={name}
      trail={trail}
      badge={status && <PolicyBadge of={status} />}
      lead={policy.description}
      actions={actions}
    >
      {status && <PolicyNextStep policy={policy} status={status} />}
      {status?.unconfirmed && <UnconfirmedChanges name={name} jobs={status.unconfirmed} />}
      <PolicyItems policy={policy} fleet={status?.fleet} />
      <PolicySummary policy={policy} />
      {policy.things.length > 0 && can('GET /operations') && (
        <Panel title="Last runs" flush>
          <OperationTable query={{ policy: name }} pageSize={runsPerPage} />
        </Panel>
      )}
    </PageFrame>
  );
}

import { Button, Group, Radio, Stack, Stepper, Text } from '@mantine/core';
import { useState } from 'react';
import type { UnfinishedRecovery } from '../../generated/api';
import { executed, useSecondPerson } from '../api/acts';
import { path } from '../api/client';
import { useChange, useList } from '../api/hooks';
import { Problem } from '../api/problem';
import { ConfirmDialog } from '../parts/ConfirmDialog';
import { PlanView } from '../parts/disaster/PlanView';
import { emptyDraft, isComplete, requestOf } from '../parts/disaster/scenarioDraft';
import { ScenarioFields } from '../parts/disaster/ScenarioFields';
import { UnfinishedRecoveries } from '../parts/disaster/UnfinishedRecoveries';
import { PageFrame } from '../parts/PageFrame';
import { Panel } from '../parts/Panel';
import { ProblemNote } from '../parts/ProblemNote';
import { scenarioLabels } from '../parts/restore/labels';
import { go, Link, usePlace } from '../parts/router';
import { told } from '../parts/told';

const isPlanChanged = (error: unknown) => error instanceof Problem && error.code === 'recover.plan-changed';

/** The wizard for `holdfast recover`. The service describes the scenarios, so this page knows none of them. */
export function DisasterRecovery() {
  const scenarios = useList('/disaster-recovery/scenarios');
  const registered = useList('/vaults');
  const vaults = registered.items.map(({ name }) => name);
  const { query } = usePlace();
  const [chosen, setChosen] = useState(query.get('scenario'));
  const scenario = scenarios.items.find(({ name }) => name === chosen);
  // A link can choose the scenario and fill in its options.
  const [edited, setDraft] = useState({ ...emptyDraft, options: Object.fromEntries(query) });
  const [step, setStep] = useState(chosen ? 1 : 0);
  const [confirming, setConfirming] = useState(false);
  const planning = useChange('POST /disaster-recovery/plan');
  const start = useChange('POST /disaster-recovery/start', ['/operations', '/jobs', '/disaster-recovery/unfinished']);
  const secondPerson = useSecondPerson()('POST /disaster-recovery/start');
  const draft = { ...edited, vault: edited.vault || (vaults.length === 1 ? (vaults[0] ?? '') : '') };
  const planned = planning.data;

  const choose = (name: string) => {
    setChosen(name);
    setDraft({ ...edited, options: {} });
  };
  const plan = () => {
    start.reset();
    if (scenario) planning.mutate({ body: requestOf(scenario, draft) }, { onSuccess: () => setStep(2) });
  };
  const resume = ({ vault, node, options, plan: { scenario: name } }: UnfinishedRecovery) => {
    setChosen(name);
    setDraft({ vault, node, options, cluster: '' });
    setStep(1);
    start.reset();
    planning.mutate({ body: { scenario: name, vault, node, options } }, { onSuccess: () => setStep(2) });
  };
  const submit = async (reason: string) => {
    if (!scenario || !planned) return;
    const body = { ...requestOf(scenario, draft), node: planned.node, fingerprint: planned.plan.fingerprint };
    try {
      const answer = await start.mutateAsync({ body, reason });
      told(answer, 'Recovery started.');
      const started = executed(answer);
      go(started ? path`/operations/${started.operation}` : '/approvals');
    } catch (error) {
      if (!isPlanChanged(error)) throw error;
      setStep(1);
    }
  };
  const labelOf = scenarioLabels(scenario?.options);
  const verb = planned?.plan.resumes ? 'Resume recovery' : 'Start recovery';
  const problem = step === 0 || !scenario ? scenarios.error : isPlanChanged(start.error) ? start.error : planning.error;

  return (
    <PageFrame title="Disaster recovery" lead="Recover from a vault. Nothing is changed before you confirm the plan.">
      <UnfinishedRecoveries onResume={scenarios.pending ? undefined : resume} />
      <Panel title="Recovery wizard">
        <Stepper active={step} size="xs" mb="md" allowNextStepsSelect={false} onStepClick={setStep}>
          <Stepper.Step label="Scenario" />
          <Stepper.Step label="Options" />
          <Stepper.Step label="Plan" />
        </Stepper>
        <Stack gap="sm">
          {!registered.pending && !registered.error && vaults.length === 0 && (
            <Text size="sm">
              No vault is registered. Add the one with your backups under <Link to="/vaults">Vaults</Link>.
            </Text>
          )}
          {step === 0 && (
            <Radio.Group label="What happened?" value={scenario?.name ?? null} onChange={choose}>
              <Stack gap={6} mt={6}>
                {scenarios.items.map(({ name, situation, description, unavailable }) => (
                  <Radio
                    key={name}
                    value={name}
                    label={situation}
                    description={unavailable ?? description}
                    disabled={Boolean(unavailable)}
                  />
                ))}
              </Stack>
            </Radio.Group>
          )}
          {step === 1 && scenario && (
            <ScenarioFields scenario={scenario} vaults={vaults} draft={draft} onChange={setDraft} />
          )}
          {step === 2 && planned && <PlanView plan={planned.plan} node={planned.node} labelOf={labelOf} />}
          <ProblemNote error={problem} labelOf={labelOf} />
          <Group justify="flex-end" gap="xs">
            {step > 0 && (
              <Button variant="default" onClick={() => setStep(step - 1)}>
                Back
              </Button>
            )}
            {step === 0 && (
              <Button disabled={!scenario} onClick={() => setStep(1)}>
                Next
              </Button>
            )}
            {step === 1 && (
              <Button disabled={!scenario || !isComplete(scenario, draft)} loading={planning.isPending} onClick={plan}>
                Show plan
              </Button>
            )}
            {step === 2 && (
              <Button color="red.8" disabled={planned?.plan.blockers.length !== 0} onClick={() => setConfirming(true)}>
                {verb}…
              </Button>
            )}
          </Group>
        </Stack>
      </Panel>
      {confirming && planned && (
        <ConfirmDialog
          title={planned.plan.title}
          verb={verb}
          typed={planned.plan.cluster}
          secondPerson={secondPerson}
          onConfirm={submit}
          onClose={() => setConfirming(false)}
        >
          {planned.plan.overwrites.map((text) => (
            <div key={text}>Overwrites {text}</div>
          ))}
        </ConfirmDialog>
      )}
    </PageFrame>
  );
}

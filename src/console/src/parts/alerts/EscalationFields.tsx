import { Button, Checkbox, Fieldset, Group, NumberInput, Stack, Text } from '@mantine/core';
import { useList } from '../../api/hooks';
import { ProblemNote } from '../ProblemNote';
import { defaultChannel, type StepDraft } from './ruleDraft';

interface Props {
  steps: StepDraft[];
  onChange: (steps: StepDraft[]) => void;
}

/** The channels that a rule notifies, step by step until its alert is acknowledged. */
export function EscalationFields({ steps, onChange }: Props) {
  const channels = useList('/channels');
  const names = [defaultChannel, ...channels.items.map(({ name }) => name)];
  const edit = (index: number, change: Partial<StepDraft>) =>
    onChange(steps.map((step, at) => (at === index ? { ...step, ...change } : step)));
  const last = steps.at(-1);
  const add = () => onChange([...steps, { afterMinutes: last ? Number(last.afterMinutes) + 15 : 0, channels: [] }]);
  return (
    <Stack gap="xs">
      <Text size="sm">
        {last
          ? 'Step 1 also notifies every channel that receives this severity. Acknowledging the alert stops later steps.'
          : 'Without a step, the alert is only shown in the console.'}
      </Text>
      {steps.map((step, index) => (
        <Fieldset key={index} legend={`Step ${index + 1}`}>
          <Checkbox.Group label="Notify" value={step.channels} onChange={(chosen) => edit(index, { channels: chosen })}>
            <Group my="xs">
              {[...new Set([...names, ...step.channels])].map((name) => (
                <Checkbox key={name} value={name} label={name === defaultChannel ? 'The default channel' : name} />
              ))}
            </Group>
          </Checkbox.Group>
          <Group align="end" justify="space-between">
            <NumberInput
              label="After (minutes)"
              w={130}
              required
              hideControls
              min={0}
              value={step.afterMinutes}
              onChange={(afterMinutes) => edit(index, { afterMinutes })}
            />
            <Button variant="default" onClick={() => onChange(steps.filter((other) => other !== step))}>
              Remove step {index + 1}
            </Button>
          </Group>
        </Fieldset>
      ))}
      <ProblemNote error={channels.error} />
      <Group>
        <Button variant="default" onClick={add}>
          Add step
        </Button>
      </Group>
    </Stack>
  );
}

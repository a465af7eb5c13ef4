import {
  Button,
  Checkbox,
  Group,
  Modal,
  NativeSelect,
  NumberInput,
  SimpleGrid,
  Stack,
  TagsInput,
  Text,
  TextInput,
} from '@mantine/core';
import { useState, type FormEvent } from 'react';
import { useChange } from '../../api/hooks';
import type { AlertRule } from '../../api/management';
import { labelsFrom } from '../fieldLabels';
import { ProblemNote } from '../ProblemNote';
import { tell } from '../toasts';
import { EscalationFields } from './EscalationFields';
import { draftOf, requestOf, thresholds, type RuleDraft } from './ruleDraft';

interface Props {
  /** Null to add one. */
  rule: AlertRule | null;
  triggers: string[];
  touches: string[];
  onClose: () => void;
}

const labelsOf = ({ steps }: RuleDraft) =>
  labelsFrom({
    name: 'Name',
    subjects: 'Subjects',
    threshold: 'The threshold',
    forSeconds: 'Delay',
    count: 'Occurrences',
    withinSeconds: 'Within',
    ...Object.fromEntries(
      steps.flatMap((_, index) =>
        ['afterSeconds', 'channels'].map((key) => [`escalation[${index}].${key}`, `Step ${index + 1}`]),
      ),
    ),
  });

/** Adds or edits an alert rule. */
export function RuleDialog({ rule, triggers, touches, onClose }: Props) {
  const [draft, setDraft] = useState(() => draftOf(rule));
  const put = useChange('PUT /alert-rules/{name}', touches);
  const edit = (change: Partial<RuleDraft>) => setDraft((present) => ({ ...present, ...change }));
  const amount = (key: 'threshold' | 'forSeconds' | 'count' | 'withinMinutes') => ({
    hideControls: true,
    allowNegative: false,
    value: draft[key],
    onChange: (value: number | string) => edit({ [key]: value }),
  });
  const threshold = thresholds[draft.trigger];

  const submit = (event: FormEvent) => {
    event.preventDefault();
    const body = requestOf(draft, rule);
    put.mutate(
      { params: { name: body.name }, body },
      {
        onSuccess: (answer) => {
          tell(answer.message);
          onClose();
        },
      },
    );
  };

  return (
    <Modal opened onClose={onClose} size="lg" title={<Text fw={600}>{rule ? `Rule ${rule.name}` : 'New rule'}</Text>}>
      <form onSubmit={submit}>
        <Stack gap="sm">
          <TextInput
            label="Name"
            description="Lowercase letters, digits and hyphens."
            required
            readOnly={rule !== null}
            spellCheck={false}
            data-autofocus
            value={draft.name}
            onChange={(event) => edit({ name: event.currentTarget.value })}
          />
          <SimpleGrid cols={{ base: 1, xs: 2 }}>
            <NativeSelect
              label="Trigger"
              data={[...new Set([...triggers, draft.trigger])].sort()}
              value={draft.trigger}
              onChange={(event) => edit({ trigger: event.currentTarget.value as RuleDraft['trigger'], threshold: '' })}
            />
            <NativeSelect
              label="Severity"
              data={['info', 'warning', 'critical']}
              value={draft.severity}
              onChange={(event) => edit({ severity: event.currentTarget.value as RuleDraft['severity'] })}
            />
          </SimpleGrid>
          <TagsInput
            label="Subjects"
            description="Patterns such as job:gold-* or node:a. Leave empty for all."
            value={draft.subjects}
            onChange={(subjects) => edit({ subjects })}
          />
          {threshold && <NumberInput label={threshold.label} placeholder="Default" {...amount('threshold')} />}
          <SimpleGrid cols={{ base: 1, xs: 3 }} style={{ alignItems: 'end' }}>
            <NumberInput
              label="Delay (seconds)"
              description="How long a condition must last."
              {...amount('forSeconds')}
            />
            <NumberInput
              label="Occurrences"
              description="For events, such as failovers."
              required
              allowDecimal={false}
              {...amount('count')}
            />
            <NumberInput
              label="Within (minutes)"
              description="The period for counting events."
              required
              {...amount('withinMinutes')}
            />
          </SimpleGrid>
          <EscalationFields steps={draft.steps} onChange={(steps) => edit({ steps })} />
          <Checkbox
            label="Enabled"
            checked={!draft.disabled}
            onChange={(event) => edit({ disabled: !event.currentTarget.checked })}
          />
          <ProblemNote error={put.error} labelOf={labelsOf(draft)} />
          <Group justify="flex-end" gap="xs">
            <Button variant="default" onClick={onClose}>
              Cancel
            </Button>
            <Button type="submit" loading={put.isPending}>
              Save
            </Button>
          </Group>
        </Stack>
      </form>
    </Modal>
  );
}

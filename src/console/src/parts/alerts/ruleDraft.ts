import type { AlertRule } from '../../api/management';
import type { Body } from '../../api/routes';

/** A number field holds a string while it is empty or incomplete. */
type Amount = number | string;

export interface StepDraft {
  afterMinutes: Amount;
  channels: string[];
}

/** The fields of the rule form. */
export interface RuleDraft extends Pick<AlertRule, 'name' | 'trigger' | 'severity' | 'disabled' | 'subjects'> {
  threshold: Amount;
  forSeconds: Amount;
  count: Amount;
  withinMinutes: Amount;
  steps: StepDraft[];
}

export const defaultChannel = 'admins';

/** The triggers that compare a number. `scale` converts the form's unit to that of the API. */
export const thresholds: Partial<Record<AlertRule['trigger'], { label: string; scale: number }>> = {
  'certificate-expiring': { label: 'Expires within (days)', scale: 86_400 },
  'disk-low': { label: 'Free space at most (%)', scale: 1 },
  'verification-old': { label: 'Not verified for (days)', scale: 86_400 },
  'sync-lag': { label: 'Lag at least (seconds)', scale: 1 },
};

export const draftOf = (rule: AlertRule | null): RuleDraft => ({
  name: rule?.name ?? '',
  trigger: rule?.trigger ?? 'job-failed',
  severity: rule?.severity ?? 'warning',
  disabled: rule?.disabled ?? false,
  subjects: rule?.subjects ?? [],
  threshold: rule?.threshold === undefined ? '' : rule.threshold / (thresholds[rule.trigger]?.scale ?? 1),
  forSeconds: rule?.forSeconds ?? 0,
  count: rule?.count ?? 1,
  withinMinutes: (rule?.withinSeconds ?? 3600) / 60,
  steps: rule
    ? rule.escalation.map(({ afterSeconds, channels }) => ({ afterMinutes: afterSeconds / 60, channels }))
    : [{ afterMinutes: 0, channels: [defaultChannel] }],
});

const scaled = (amount: Amount, scale: number) => Math.round(Number(amount) * scale * 1000) / 1000;

/** The request that saves the form. It fails if another user has changed the rule, or taken its name. */
export function requestOf(draft: RuleDraft, saved: AlertRule | null): Body<'PUT /alert-rules/{name}'> {
  const { trigger, severity, disabled, subjects } = draft;
  return {
    name: draft.name.trim(),
    revision: saved?.revision ?? 'none',
    trigger,
    severity,
    disabled,
    subjects,
    threshold: draft.threshold === '' ? undefined : scaled(draft.threshold, thresholds[trigger]?.scale ?? 1),
    forSeconds: Number(draft.forSeconds),
    count: Number(draft.count),
    withinSeconds: scaled(draft.withinMinutes, 60),
    escalation: draft.steps.map(({ afterMinutes, channels }) => ({ afterSeconds: scaled(afterMinutes, 60), channels })),
  };
}

import { useState } from 'react';
import type { SuggestedAction } from '../../generated/api';
import { Act } from './Act';
import { Link } from './router';
import { describeAction } from './suggestedAction';

/** A button for the server's suggested action, or a link to the page that has one. */
export function ActionControl({ action }: { action?: SuggestedAction | null }) {
  const step = describeAction(action);
  if (!step) return null;
  if (!step.roleToStart) return <Link to={step.page}>{step.label}</Link>;
  return (
    <Act needs="POST /roles/{role}/start" params={{ role: step.roleToStart }} touches={['/roles']} size="compact-xs">
      {step.label}
    </Act>
  );
}

/** An error's next step. The server words it for the CLI, so that text is folded if the console has its own. */
export function Hint({ text, action }: { text: string; action?: SuggestedAction }) {
  const [opened, setOpened] = useState(false);
  if (!describeAction(action)) return text;
  return (
    <>
      <ActionControl action={action} />
      {' · '}
      <button type="button" className="disclosure" aria-expanded={opened} onClick={() => setOpened(!opened)}>
        Command-line advice
      </button>
      {opened && <code className="mono shell-advice">{text}</code>}
    </>
  );
}

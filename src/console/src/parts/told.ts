import { waits } from '../api/acts';
import { invalidate, queries } from '../api/hooks';
import { tell } from './toasts';

/** Says what came of a change: that it was made, or that it waits for a second person. True when it was made. */
export function told(answer: unknown, otherwise: string): boolean {
  if (!waits(answer)) {
    const warning = textOf(answer, 'warning');
    tell([textOf(answer, 'message') ?? otherwise, warning].filter(Boolean).join(' '), warning ? 'warn' : 'ok');
    return true;
  }
  for (const path of ['/approvals', '/overview']) void invalidate(queries, path);
  tell('Not executed yet: the request needs approval by a second administrator. See Approvals.', 'warn');
  return false;
}

function textOf(answer: unknown, key: string): string | null {
  const message = typeof answer === 'object' && answer !== null ? (answer as Record<string, unknown>)[key] : null;
  return typeof message === 'string' && message.length > 0 ? message : null;
}

import { Alert, Text } from '@mantine/core';
import { Problem, sentenceOf } from '../api/problem';
import { describeKeys, withLabels, type LabelOf } from './fieldLabels';
import { Hint } from './Hint';

/** What went wrong, what to do, and the code to look for. */
export function ProblemNote({ error, labelOf }: { error: unknown; labelOf?: LabelOf }) {
  if (!error) return null;
  const problem = error instanceof Problem ? error : null;
  const text = withLabels(describeKeys(problem?.details.invalidKeys, labelOf) ?? sentenceOf(error), labelOf);
  const hint = problem?.hint && withLabels(problem.hint, labelOf);
  return (
    <Alert color="red" variant="outline" role="alert" p="sm" styles={{ title: { color: 'var(--bad)' }, message: { color: 'var(--bad)' } }}>
      <Text size="sm" fw={550} style={{ whiteSpace: 'pre-line', overflowWrap: 'anywhere' }}>{text}</Text>
      {hint && <Text size="sm"><Hint text={hint} action={problem?.details.action} /></Text>}
      {problem && <Text size="xs" c="dimmed" className="mono">{problem.code}</Text>}
    </Alert>
  );
}

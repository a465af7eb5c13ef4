import { Alert, Text } from '@mantine/core';
import { Problem, sentenceOf } from '../api/problem';
import { withLabels, type LabelOf } from './fieldLabels';
import { Hint, Message } from './ServerText';

/** What went wrong, what to do, and the code to look for. */
export function ProblemNote({ error, labelOf }: { error: unknown; labelOf?: LabelOf }) {
  if (!error) return null;
  const problem = error instanceof Problem ? error : null;
  const labeled = (text: string) => (labelOf ? withLabels(text, labelOf) : text);
  return (
    <Alert color="red" variant="outline" role="alert" p="sm" styles={{ title: { color: 'var(--bad)' }, message: { color: 'var(--bad)' } }}>
      <Text size="sm" fw={550} style={{ whiteSpace: 'pre-line', overflowWrap: 'anywhere' }}><Message text={labeled(sentenceOf(error))} /></Text>
      {problem?.hint && <Text size="sm"><Hint text={labeled(problem.hint)} /></Text>}
      {problem && <Text size="xs" c="dimmed" className="mono">{problem.code}</Text>}
    </Alert>
  );
}

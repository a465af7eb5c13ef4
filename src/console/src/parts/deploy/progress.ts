import { Problem } from '../../api/problem';
import type { ApiProblem } from '../../api/management';

interface ProgressLine {
  step?: string | null;
  result?: string | null;
  problem?: ApiProblem | null;
}

/** Reports the steps of a deployment's response as they arrive, and returns its result. */
export async function readProgress(body: ReadableStream<Uint8Array>, onStep: (step: string) => void): Promise<string> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let pending = '';
  for (;;) {
    const chunk = await reader.read().catch(() => null);
    if (chunk === null || chunk.done) throw connectionLost();
    const lines = (pending + decoder.decode(chunk.value, { stream: true })).split('\n');
    pending = lines.pop() ?? '';
    for (const line of lines.filter(Boolean)) {
      const { step, result, problem } = JSON.parse(line) as ProgressLine;
      if (problem)
        throw new Problem(problem.status, problem.code, problem.title, problem.detail, problem.hint, problem.details);
      if (result) return result;
      if (step) onStep(step);
    }
  }
}

export const connectionLost = () =>
  new Problem(
    0,
    'console.unreachable',
    'No response',
    'The connection was lost before the deployment reported its result.',
    'An unfinished deployment is rolled back. See Nodes and Events for the outcome.',
  );

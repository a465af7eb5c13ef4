import { expect, it } from 'vitest';
import { readProgress } from './progress';

const stream = (...chunks: string[]) =>
  new ReadableStream<Uint8Array>({
    start(controller) {
      for (const chunk of chunks) controller.enqueue(new TextEncoder().encode(chunk));
      controller.close();
    },
  });

it('reports steps that arrive in pieces, then the result', async () => {
  const steps: string[] = [];
  const body = stream('{"step":"cop', 'ied"}\n{"step":"joined"}\n{"res', 'ult":"Done."}\n');
  expect(await readProgress(body, (step) => steps.push(step))).toBe('Done.');
  expect(steps).toEqual(['copied', 'joined']);
});

it('throws the problem that ends the response', async () => {
  const body = stream('{"problem":{"status":409,"code":"deploy.step-failed","detail":"No."}}\n');
  await expect(readProgress(body, () => undefined)).rejects.toMatchObject({ code: 'deploy.step-failed' });
});

it('does not take a truncated response for success', async () => {
  const body = stream('{"step":"copied"}\n');
  await expect(readProgress(body, () => undefined)).rejects.toMatchObject({ code: 'console.unreachable' });
});

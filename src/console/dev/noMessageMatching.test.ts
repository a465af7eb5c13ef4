import { ESLint } from 'eslint';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const rule = 'holdfast/no-message-matching';
const eslint = new ESLint();
const brokenRules = async (code: string, filePath = 'src/new.ts') =>
  (await eslint.lintText(code, { filePath })).flatMap(({ messages }) => messages.map(({ ruleId }) => ruleId));

// The first call loads the parser, which on a busy machine takes longer than a test may.
await brokenRules('');

test.each([
  "preview.reason.split(' start the server with: ')",
  "const cause = sentenceOf(error); cause.endsWith('Not a directory.')",
  'const text = await dryRun().then(({ reason }) => reason, sentenceOf); /snapshot (.+)/.exec(text)',
  'answer?.found?.flatMap((line) => /^snapshot (.+)/.exec(line))',
  "for (const one of cluster.warnings ?? []) one.startsWith('Role')",
  "const { hint: advice } = error; advice.toLowerCase().replace('holdfast', '')",
  "error.message === 'Not found.'",
])('%s is refused', async (code) => {
  expect(await brokenRules(code)).toContain(rule);
});

test.each(["problem.code === 'lock.held'", "problem.field.startsWith('things')", "reason === ''"])(
  '%s is allowed',
  async (code) => expect(await brokenRules(code)).not.toContain(rule),
);

test('an exempt file is checked by this rule and by no other', async () => {
  const exempt = /(?<=^src\/console\/)src\/.+\.tsx$/m.exec(readFileSync('../../lint-exempt.txt', 'utf8'))![0];

  expect(await brokenRules("var unused = error.message.includes('held')", exempt)).toEqual([rule]);
});

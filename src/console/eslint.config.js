import js from '@eslint/js';
import reactHooks from 'eslint-plugin-react-hooks';
import { readFileSync } from 'node:fs';
import { URL } from 'node:url';
import typescript from 'typescript-eslint';
import noMessageMatching from './dev/noMessageMatching.js';

const exempt = readFileSync(new URL('../../lint-exempt.txt', import.meta.url), 'utf8').match(
  /(?<=^src\/console\/).+/gm,
);
const style = [js.configs.recommended, ...typescript.configs.recommended, reactHooks.configs['recommended-latest']];

export default [
  ...style.map((config) => ({ ...config, ignores: exempt ?? [] })),
  // This rule is about correctness, so it also holds for the files that are exempt from the style rules.
  {
    files: ['src/**/*.{ts,tsx}'],
    languageOptions: { parser: typescript.parser },
    plugins: { holdfast: { rules: { 'no-message-matching': noMessageMatching } } },
    rules: { 'holdfast/no-message-matching': 'error' },
  },
];

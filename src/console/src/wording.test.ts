import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { actions, cliFlag, separate, views } from './parts/serverWording';

const filesIn = (directory: string, name: RegExp): string[] =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory())
      return ['bin', 'obj', 'console', 'Holdfast'].includes(entry.name) ? [] : filesIn(path, name);
    return name.test(entry.name) ? [path] : [];
  });

/** The literal text of a console file, and the hints that it renders without rewording them. */
function scan(file: string) {
  const found = { texts: [] as string[], rawHints: [] as string[] };
  const visit = (node: ts.Node) => {
    if (ts.isJsxText(node) || ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node))
      found.texts.push(node.text.replaceAll('var(--', ''));
    if (ts.isJsxExpression(node) && !ts.isJsxAttribute(node.parent) && node.getText().endsWith('.hint}'))
      found.rawHints.push(`${file}: ${node.getText()}`);
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest, true));
  return found;
}

/** The string literals below a directory of the server, with NAME for each interpolated value. */
const serverTexts = (directory: string): string[] =>
  filesIn(join('..', directory), /\.cs$/).flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/"([^"\n]*)"/g)].map(([, text]) => text!.replace(/\{[^}]*\}/g, 'NAME')),
  );

const scanned = filesIn('src', /(?<!\.test|^Pages|^theme|^serverWording)\.tsx?$/).map(scan);
const texts = scanned.flatMap((file) => file.texts);
const allServerTexts = serverTexts('.');

test('no console text names a CLI flag', () => {
  expect(texts).toContain('Is everything running?');
  expect(texts.filter((text) => cliFlag.test(text))).toEqual([]);
});

test('no console text uses a retired term', () => {
  // A lower-case word by itself is a key of the API.
  const retired = /(^| )(things?|acts?|bring-back)([ ,:]|\.?$|\. )/i;

  expect(texts.filter((text) => /[A-Z ]/.test(text) && retired.test(text))).toEqual([]);
});

test('every hint of the server is shown through Hint', () => {
  expect(scanned.flatMap((file) => file.rawHints)).toEqual([]);
});

test.each(['Alerts', 'Compliance', 'Databases', 'History'])('the advice of %s needs no flag in the console', (area) => {
  const advice = serverTexts(`Holdfast.Management/${area}`).filter((text) => text.includes('holdfast '));

  expect(advice).not.toEqual([]);
  expect(advice.filter((text) => separate(text, 'hint').shell)).toEqual([]);
});

test.each([...views, ...actions])('the server still suggests %s', (command) => {
  expect(allServerTexts.some((text) => text.includes(`holdfast ${command}`))).toBe(true);
});

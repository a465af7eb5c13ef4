import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';

const cliFlag = /(?<![\w/-])--[a-z][a-z-]*/;

const filesIn = (directory: string, name: RegExp): string[] =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return filesIn(path, name);
    return name.test(entry.name) ? [path] : [];
  });

/** The literal text of a console file. */
function scan(file: string) {
  const found: string[] = [];
  const visit = (node: ts.Node) => {
    if (ts.isJsxText(node) || ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node))
      found.push(node.text.replaceAll('var(--', ''));
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest, true));
  return found;
}

const texts = filesIn('src', /(?<!\.test|^Pages|^theme)\.tsx?$/).flatMap(scan);

test('no console text names a CLI flag', () => {
  expect(texts).toContain('Is everything running?');
  expect(texts.filter((text) => cliFlag.test(text))).toEqual([]);
});

test('no console text uses a retired term', () => {
  // A lower-case word by itself is a key of the API.
  const retired = /(^| )(things?|acts?|bring-back)([ ,:]|\.?$|\. )/i;

  expect(texts.filter((text) => /[A-Z ]/.test(text) && retired.test(text))).toEqual([]);
});

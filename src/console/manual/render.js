// Renders the manual as static HTML, which works in the console and from disk: node manual/render.js DOCS OUTPUT
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import process from 'node:process';
import { URL } from 'node:url';
import { Marked } from 'marked';

const [docs, output] = process.argv.slice(2);

const htmlName = (path) => path.replace(/README\.md$/, 'index.md').replace(/\.md$/, '.html');
const escape = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

// As GitHub does, so that the same links work in both places.
const anchorOf = (heading) =>
  heading
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .trim()
    .replaceAll(' ', '-')
    .toLowerCase();

const filesIn = (directory) =>
  readdirSync(join(docs, directory), { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesIn(join(directory, entry.name)) : [join(directory, entry.name)],
  );

const files = new Set(filesIn('.'));

const rendererFor = (page) => ({
  heading({ depth, text, tokens }) {
    return `<h${depth} id="${anchorOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
  },
  link({ href, tokens }) {
    if (/^(\w+:|#)/.test(href)) return false;
    const [file] = href.split('#');
    const text = this.parser.parseInline(tokens);
    const target = join(dirname(page), file);
    return files.has(target)
      ? `<a href="${htmlName(file)}${href.slice(file.length)}">${text}</a>`
      : `${text} (<code>${join('docs', target)}</code> in the source)`;
  },
  html: ({ text }) => (/^<(!--|br>)/.test(text) ? text : escape(text)),
});

function render(page) {
  const markdown = readFileSync(join(docs, page), 'utf8');
  const root = relative(dirname(page), '.') || '.';
  const body = new Marked({ renderer: rendererFor(page) })
    .parse(markdown)
    .replace(/<(pre|table)>/g, '<$1 tabindex="0">'); // They scroll, also by keyboard.
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escape(/^# (.*)/m.exec(markdown)?.[1] ?? page)}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${root}/manual.css">
<nav><a href="${root}/index.html">Holdfast manual</a></nav>
<main>
${body}</main>
</html>
`;
}

for (const file of files) {
  const target = join(output, htmlName(file));
  mkdirSync(dirname(target), { recursive: true });
  if (file.endsWith('.md')) writeFileSync(target, render(file));
  else copyFileSync(join(docs, file), target);
}
copyFileSync(new URL('manual.css', import.meta.url), join(output, 'manual.css'));

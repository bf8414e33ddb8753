import { readFileSync } from 'node:fs'
import { type DefaultTheme, defineConfig } from 'vitepress'
import { anchorOf } from '../anchor.ts'

/** Written by build.ts. */
const { version, sidebar }: { version: string; sidebar: DefaultTheme.SidebarItem[] } = JSON.parse(
  readFileSync(new URL('../generated/site.json', import.meta.url), 'utf8'),
)

/** Syntax colours from the palette, whose variables follow the theme. */
const codeTheme = {
  name: 'holdfast',
  fg: 'var(--hf-ink)',
  bg: 'var(--hf-shade)',
  settings: [
    { scope: ['comment'], settings: { foreground: 'var(--hf-ink-subtle)' } },
    { scope: ['keyword', 'storage', 'entity.name', 'support'], settings: { foreground: 'var(--hf-accent)' } },
    { scope: ['string.quoted', 'constant.numeric'], settings: { foreground: 'var(--hf-warning)' } },
  ],
}

export default defineConfig({
  title: `Holdfast ${version} manual`,
  description: 'The manual of this Holdfast node',
  lang: 'en-GB',
  base: '/manual/',
  srcDir: 'generated',
  outDir: 'dist',
  cacheDir: 'generated/.cache',
  cleanUrls: true,
  metaChunk: true,
  // With one page at a time, the same sources give the same search index.
  buildConcurrency: 1,
  head: [['link', { rel: 'icon', href: '/icon.svg' }]],
  markdown: {
    // The pages are plain Markdown: angle brackets and braces are text.
    html: false,
    attrs: { disable: true },
    config: (markdown) => {
      markdown.renderer.rules.code_inline = (tokens, index) =>
        `<code v-pre>${markdown.utils.escapeHtml(tokens[index]?.content ?? '')}</code>`
    },
    anchor: { slugify: anchorOf },
    theme: { light: codeTheme, dark: codeTheme },
  },
  // Disabling transitions takes an inline style, which the content security policy forbids.
  appearance: { disableTransition: false },
  themeConfig: {
    siteTitle: `Holdfast ${version}`,
    sidebar,
    outline: [2, 3],
    search: { provider: 'local', options: { detailedView: true } },
  },
})

/** Divides the command into 2 bundles: the subcommands that run a node, and all others. */
import type { Plugin } from 'esbuild'

const names = ['serve', 'demo']
const modules = names.map((name) => `./node/${name}.ts`)

/** Finds the subcommand as cli/program.ts does. */
export const dispatcher = `const name = process.argv.slice(2).find((arg) => !arg.startsWith('-'))
await import(${JSON.stringify(names)}.includes(name) ? './serve.mjs' : './command.mjs')
`

const withoutLazyImports = (isOmitted: (importer: string, path: string) => boolean): Plugin => ({
  name: 'without-lazy-imports',
  setup({ onResolve }) {
    onResolve({ filter: /^\./ }, ({ path, importer, kind }) =>
      kind === 'dynamic-import' && isOmitted(importer, path) ? { external: true } : undefined,
    )
  },
})

export const onlyNodeCommands: Plugin = withoutLazyImports(
  (importer, path) => importer.endsWith('/cli/registry.ts') && !modules.includes(path),
)

/** Keeps their definitions, for the help. */
export const withoutNode: Plugin = withoutLazyImports((importer) =>
  names.some((name) => importer.endsWith(`/cli/node/${name}.ts`)),
)

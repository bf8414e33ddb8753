import type { Plugin } from 'esbuild'

/** Keeps only these subcommands' modules, so that code splitting divides the code among them alone. */
export const onlyCommands = (modules: readonly string[]): Plugin => ({
  name: 'only-commands',
  setup({ onResolve }) {
    onResolve({ filter: /^\.\// }, ({ path, importer, kind }) => {
      const isCommand = kind === 'dynamic-import' && importer.endsWith('/cli/registry.ts')
      return isCommand && !modules.includes(path) ? { external: true } : undefined
    })
  },
})

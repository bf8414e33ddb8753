import { isBuiltin } from 'node:module'
import type { Plugin } from 'esbuild'

const namespace = 'plain'

/**
 * Imports Node's own modules without their ES module facades. A facade reads every export, including the getters that
 * load fetch, WebSocket or Web Crypto. Here, tree shaking keeps only the exports in use.
 */
export const plainImports: Plugin = {
  name: 'plain-imports',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/, namespace: 'file' }, ({ path, kind }) =>
      kind === 'import-statement' && isBuiltin(path) ? { path, namespace } : undefined,
    )
    onLoad({ filter: /./, namespace }, ({ path }) => ({ contents: facadeOf(path) }))
  },
}

function facadeOf(path: string): string {
  const names = Object.keys(process.getBuiltinModule(path) ?? {})
  return [
    `const builtin = /* @__PURE__ */ process.getBuiltinModule('${path}')`,
    'export default builtin',
    ...names.map((name) => `export const ${name} = /* @__PURE__ */ (() => builtin.${name})()`),
  ].join('\n')
}

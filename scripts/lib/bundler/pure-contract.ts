import { readFile } from 'node:fs/promises'
import type { Plugin } from 'esbuild'

/** A top-level constant with a call at its head, as the formatter lays it out: later lines are indented or close a bracket. */
const constant = /^((?:export )?const \w+ = )((?:\{\n|[\w.]+(?:\(|\n +\.)).*\n(?:[ )}\]].*\n|\n(?= ))*)/gm
const hasOpenTemplate = (line: string): boolean => line.split('`').length % 2 === 0

/** Marks constants as free of side effects. Line numbers stay the same. */
export const markConstantsPure = (source: string): string =>
  source.replace(constant, (whole: string, head: string, value: string) =>
    value.split('\n').some(hasOpenTemplate) ? whole : `${head}/* @__PURE__ */ (() => (${value}))();`,
  )

/** Lets tree shaking drop unused schemas. Otherwise a thread that imports 1 limit constructs every schema of that file. */
export const pureContract: Plugin = {
  name: 'pure-contract',
  setup({ onLoad }) {
    onLoad({ filter: /packages\/api\/src\/contract\/.*\.ts$/ }, async ({ path }) => ({
      contents: markConstantsPure(await readFile(path, 'utf8')),
      loader: 'ts',
    }))
  },
}

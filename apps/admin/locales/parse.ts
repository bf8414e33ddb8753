import { parseSync } from '@babel/core'

export function parseSource(source: string, filename: string) {
  const tree = parseSync(source, {
    filename,
    babelrc: false,
    configFile: false,
    browserslistConfigFile: false,
    parserOpts: { plugins: filename.endsWith('.tsx') ? ['typescript', 'jsx'] : ['typescript'] },
  })
  if (tree === null) throw new Error(`${filename} could not be parsed.`)
  return tree
}

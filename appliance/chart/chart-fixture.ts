import { join } from 'node:path'
import { must, pinnedNode, repoRoot } from '../test/programs.ts'

export const chart = join(import.meta.dirname, 'holdfast')
export const digest = `sha256:${'0123456789abcdef'.repeat(4)}`

export async function findHelm(): Promise<string> {
  const find = `import(${JSON.stringify(join(repoRoot, 'appliance/lib/helm.mjs'))}).then(async (m) => console.log('\\n' + (await m.helmProgram())))`
  return (await must([pinnedNode, '-e', find])).trim().split('\n').at(-1) ?? ''
}

import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pinnedNode, repoRoot, run } from '../test/programs.ts'

/**
 * What the compiler says of manifests as values of Kubernetes' types: unknown fields, wrong values. It reads those types for
 * seconds, so it is asked once for all.
 * @param sets manifests by a name, which the lines about them begin with
 */
export async function typeErrors(
  folder: string,
  sets: Record<string, { kind: string; apiVersion: string }[]>,
): Promise<string> {
  const place = mkdtempSync(join(folder, 'types-'))
  for (const [name, manifests] of Object.entries(sets)) {
    const lines = manifests.flatMap((each, index) => [
      `import type { I${each.kind} as T${index} } from 'kubernetes-models/${each.apiVersion}/${each.kind}'`,
      `export const m${index}: T${index} = ${JSON.stringify(each)}`,
    ])
    writeFileSync(join(place, `${name}.ts`), `${lines.join('\n')}\n`)
  }
  const options = { strict: true, noEmit: true, module: 'nodenext', skipLibCheck: true, types: [] }
  const project = { compilerOptions: options, files: Object.keys(sets).map((name) => `${name}.ts`) }
  writeFileSync(join(place, 'tsconfig.json'), JSON.stringify(project))
  const { code, stdout } = await run([join(repoRoot, 'node_modules/.bin/tsc'), '-p', place], {
    env: { PATH: `${join(pinnedNode, '..')}:${process.env.PATH}` },
  })
  return code === 0 ? stdout : stdout || `tsc ended with ${code}`
}

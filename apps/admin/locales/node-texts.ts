/** Finds the node's texts: the templates with the tag `msg` (packages/api/src/contract/node-text.ts). */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { types } from '@babel/core'
import { parseSource } from './parse.ts'

const repository = join(import.meta.dirname, '../../..')

export const idOfTemplate = ({ quasis }: types.TemplateLiteral): string =>
  quasis.map(({ value }, at) => (at > 0 ? `{${at - 1}}` : '') + value.cooked).join('')

/** An ID without letters needs no translation. */
export function nodeTextIds(source: string, path: string): string[] {
  const ids: string[] = []
  if (source.includes('msg`'))
    types.traverseFast(parseSource(source, path), (node) => {
      if (node.type === 'TaggedTemplateExpression' && types.isIdentifier(node.tag, { name: 'msg' }))
        ids.push(idOfTemplate(node.quasi))
    })
  return ids.filter((id) => /\p{L}/u.test(id))
}

export const nodeTexts = (): { path: string; id: string }[] =>
  globSync('{apps/node,packages/api}/src/**/*.ts', { cwd: repository })
    .filter((path) => !/\.test\.|-fixture\./.test(path))
    .toSorted()
    .flatMap((path) =>
      nodeTextIds(readFileSync(join(repository, path), 'utf8'), path).map((id) => ({ path, id })),
    )

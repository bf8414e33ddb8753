/** Collects the English messages: the UI's own, those of packages/api that the UI shows, PatternFly's labels and the node's texts. */

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { types } from '@babel/core'
import extractPlugin, { type ExtractedMessage } from '@lingui/babel-plugin-extract-messages'
import type { CatalogType } from '@lingui/conf'
import { generateMessageId } from '@lingui/message-utils/generateMessageId'
import { expandedTree, linguiConfig } from './macros.ts'
import { idOfTemplate, nodeTexts } from './node-texts.ts'
import { parseSource } from './parse.ts'
import { fileOf, patternflyLabels, textsOf } from './patternfly.ts'

export const uiFolder = join(import.meta.dirname, '..')

/** The context of messages that are looked up by their English text. They are plain text, not ICU messages. */
export const plainContext = 'plain text'

/** The context of the node's texts. Their English is plain text, and their translations are ICU messages. */
export const nodeContext = 'node'

/** Files of packages/api with text that reaches the UI through `translateText`. */
const apiFiles = [
  'contract/{alerts,backup-target,backups,cluster,contact,date-text,discovery,domain,factors,former-keys}.ts',
  'contract/{identities,issue-text,ldap,machine,names,networks,password-faults,protocol,snmp-users,time,time-schemas,tokens}.ts',
  'client/{import-people,people-file,upload-errors}.ts',
  'client/duty-plan/{table,templates}.ts',
  'client/people-import/{accounts,columns,person-row,source,table,workbook}.ts',
].map((pattern) => `../../packages/api/src/${pattern}`)

export const uiFiles = (): string[] =>
  globSync('{app,components,features,lib,live,session,shell}/**/*.{ts,tsx}', { cwd: uiFolder })
    .filter((path) => !/\.test\.|-fixture\./.test(path))
    .toSorted()

export const readSource = (path: string) => readFileSync(join(uiFolder, path), 'utf8')

/** Single-line literals of 2 or more words, or 1 capitalised word, with `{0}`, `{1}`… for their values. */
function proseOf(path: string): string[] {
  const found: string[] = []
  types.traverseFast(parseSource(readSource(path), path), (node) => {
    if (node.type === 'StringLiteral') found.push(node.value)
    else if (node.type === 'TemplateLiteral') found.push(idOfTemplate(node))
    // A `msg` template is a node text.
    else if (node.type === 'TaggedTemplateExpression') node.quasi.quasis = []
    else if (node.type === 'CallExpression' && node.callee.type === 'MemberExpression') {
      // Descriptions of schemas appear only in the API reference.
      if (types.isIdentifier(node.callee.property, { name: 'describe' })) node.arguments = []
    }
  })
  const isProse = /[a-z]{2}.* [a-z]{2}|\b[a-z] [a-z]{2}|^[A-Z][a-z]+$/
  return found.filter((text) => isProse.test(text) && !text.includes('\n'))
}

/** @param inspect receives each file of the UI with its macros expanded */
export function extractMessages(inspect?: (path: string, tree: types.Node) => void): CatalogType {
  const messages: CatalogType = {}
  const add = (path: string, { id, message, context, comment }: Omit<ExtractedMessage, 'origin'>) => {
    messages[id] ??= { message, context, translation: message ?? '', comments: [], origin: [] }
    const { comments, origin } = messages[id]
    if (comment && !comments?.includes(comment)) comments?.push(comment)
    if (!origin?.some(([file]) => file === path)) origin?.push([path])
  }
  const addPlain = (path: string, message: string) =>
    add(path, { id: generateMessageId(message, plainContext), message, context: plainContext })

  for (const path of uiFiles()) {
    const onMessageExtracted = (message: ExtractedMessage) => add(path, message)
    const tree = expandedTree(readSource(path), path, [extractPlugin, { onMessageExtracted, linguiConfig }])
    inspect?.(path, tree)
  }
  for (const path of globSync(apiFiles, { cwd: uiFolder }).toSorted())
    for (const text of proseOf(path)) addPlain(path.replace('../../', ''), text)
  addPlain('packages/api/src/contract/dns.ts', 'Zone file (BIND, NSD, Knot)')
  for (const [component, labels] of Object.entries(patternflyLabels))
    for (const text of labels.flatMap(textsOf)) addPlain(fileOf(component), text)
  for (const { path, id: message } of nodeTexts())
    add(path, { id: generateMessageId(message, nodeContext), message, context: nodeContext })
  return messages
}

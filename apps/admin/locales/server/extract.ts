/** Collects the server's English sentences: alerts, pager texts and the sources in sources.ts. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { NodePath } from '@babel/core'
import { memberSources, staffSources, wordlessSentences } from './sources.ts'
import { child, children, codeOf, moduleAt, reasonMark, valueMark, wordingsOf } from './wordings.ts'

export const serverFolder = join(import.meta.dirname, '../../../node/src')

export interface ServerText {
  /** Relative to `serverFolder`. */
  file: string
  text: string
  audience: 'pagers' | 'members' | 'staff'
}

export const serverFiles = (pattern: string): string[] =>
  globSync(`${pattern}.ts`, { cwd: serverFolder })
    .filter((file) => !/\.test\.|-fixture\.|^(cli|demo)\//.test(file))
    .toSorted()

export const filesWith = (code: RegExp): string[] =>
  serverFiles('**/*').filter((file) => code.test(readFileSync(join(serverFolder, file), 'utf8')))

const marks = `${valueMark}${reasonMark}`
const sentenceEnd = new RegExp(`\\n+|(?<=\\.) (?=[A-Z${marks}])`)
/** A placeholder that stands for whole sentences before or after this one. */
const otherSentences = new RegExp(`^[${marks}] (?=[A-Z][a-z])|(?<=[a-z]\\.)[${marks}]$`, 'g')

export function sentencesOf(expression: NodePath): string[] {
  const sentences = wordingsOf(expression).flatMap((text) => text.split(sentenceEnd))
  // A wording with a reason also matches the same wording with a plain value.
  const isCovered = (text: string) =>
    sentences.some((other) => other !== text && other.replace(reasonMark, valueMark) === text)
  return [...new Set(sentences.filter((text) => /[a-z]{2}/.test(text) && !isCovered(text)))].map((text) => {
    let count = 0
    return text
      .trim()
      .replace(otherSentences, '')
      .replace(reasonMark, '{reason}')
      .replace(new RegExp(`[${marks}]`, 'g'), () => `{${count++}}`)
  })
}

/** The messages of `raise(level, code, message)`, `holds.set(code, message)` and `{ level or code, message }`. */
export function alertsIn(program: NodePath): NodePath[] {
  const found: NodePath[] = []
  const visitCall = (call: NodePath) => {
    const callee = codeOf(child(call, 'callee'))
    // It raises an alarm, and has other parameters.
    if (/\bfaults\.raise$/.test(callee)) return
    const message = children(call, 'arguments')[
      /\braise$/.test(callee) ? 2 : /\bholds\.set$/.test(callee) ? 1 : -1
    ]
    if (message) found.push(message)
  }
  program.traverse({
    CallExpression: visitCall,
    OptionalCallExpression: visitCall,
    ObjectExpression(object) {
      const [level, code, message] = ['level', 'code', 'message'].map((name) =>
        children(object, 'properties').find(
          (each) => each.isObjectProperty() && codeOf(child(each, 'key')) === name,
        ),
      )
      if (message && (level || code)) found.push(child(message, 'value'))
    },
  })
  return found.filter((message) => !codeOf(message).startsWith('z.'))
}

function pagerTextsIn(program: NodePath): string[] {
  const found: string[] = []
  program.traverse({
    TaggedTemplateExpression(path) {
      if (!/\bsay$/.test(codeOf(child(path, 'tag')))) return
      const { quasis } = path.node.quasi
      found.push(quasis.map(({ value }, at) => (at > 0 ? `{${at - 1}}` : '') + value.cooked).join(''))
    },
  })
  return found
}

function allSentencesIn(program: NodePath): string[] {
  const found: string[] = []
  const visit = (literal: NodePath) => {
    if (!literal.findParent((each) => each.isTemplateLiteral())) found.push(...sentencesOf(literal))
  }
  program.traverse({ StringLiteral: visit, TemplateLiteral: visit })
  return found.filter((text) => /^[A-Z{"#].* .*(\.|: \{reason\}|: holdfast [a-z -]+)$/.test(text))
}

function namedTextsIn(program: NodePath, name: string): string[] {
  const found: string[] = []
  program.traverse({
    Identifier(path) {
      if (path.node.name !== name) return
      const method = path.parentPath.isPrivateName() ? path.parentPath.parentPath : path.parentPath
      if (method?.isMethod() && path.listKey !== 'params') found.push(...sentencesOf(method))
      else if (method?.parentPath?.isAssignmentExpression())
        found.push(...sentencesOf(child(method.parentPath, 'right')))
      else found.push(...sentencesOf(path.parentPath.isObjectProperty() ? path.parentPath : path))
    },
  })
  return found
}

const programOf = (file: string) => moduleAt(join(serverFolder, file))
const alertFiles = () => filesWith(/\braise\(|\bholds\.set\(|\blevel\b/)

export function textsOfSource(source: string): Omit<ServerText, 'audience'>[] {
  const [pattern = '', name] = source.split('#')
  return serverFiles(pattern).flatMap((file) =>
    (name ? namedTextsIn(programOf(file), name) : allSentencesIn(programOf(file))).map((text) => ({
      file,
      text,
    })),
  )
}

/** The files with an alert whose text the extraction cannot follow. */
export const unfollowedAlerts = (): string[] =>
  alertFiles().filter((file) =>
    alertsIn(programOf(file)).some((message) => sentencesOf(message).length === 0),
  )

export function serverTexts(): ServerText[] {
  const inFiles = (files: string[], read: (program: NodePath) => string[]) =>
    files.flatMap((file) => read(programOf(file)).map((text) => ({ file, text })))
  const alerts = inFiles(alertFiles(), (program) => alertsIn(program).flatMap(sentencesOf))
  const wordless = Object.entries(wordlessSentences).flatMap(([file, texts]) =>
    texts.map((text) => ({ file, text })),
  )
  const pagers = inFiles(filesWith(/\bsay`/), pagerTextsIn)
  const to = (audience: ServerText['audience'], texts: typeof alerts) =>
    texts.map((each) => ({ ...each, audience }))
  return [
    ...to('pagers', pagers),
    ...to('members', memberSources.flatMap(textsOfSource)),
    ...to('staff', [...alerts, ...wordless, ...staffSources.flatMap(textsOfSource)]),
  ]
}

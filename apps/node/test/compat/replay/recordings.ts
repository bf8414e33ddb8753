/** The files in recorded/: the examples in the latest release's manual, and its results for each scenario. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Document, parse, visit } from 'yaml'
import { latestRelease } from '../release-build.ts'

export type Json = null | boolean | number | string | Json[] | { [key: string]: Json }

export type StepResult = {
  run: string
  exit: number
  /** The lines of standard output; absent unless all are JSON. */
  output?: Json[]
}

/** By case name. */
export type Results = Record<string, StepResult[]>

export interface Example {
  page: string
  /** The info string of its code block, such as `sh` or `json client`. */
  kind: string
  /** The path at which cases find the text; absent for a shell command. */
  file?: string
  text: string
}

const pathOf = (name: string): string => join(import.meta.dirname, 'recorded', `${name}.yaml`)

/** The first line of each file, which names the release. */
const header = ` Recorded from release ${latestRelease.version} by \`npm run release:replay\`. Do not edit.`

function read<T>(name: string): T {
  const text = existsSync(pathOf(name)) ? readFileSync(pathOf(name), 'utf8') : ''
  if (!text.startsWith(`#${header}`))
    throw new Error(`"${name}" is not recorded with ${latestRelease.version}. Run: npm run release:replay`)
  return parse(text)
}

export const readResults = (scenario: string): Results => read(scenario)
export const readExamples = (): Example[] => read('manual')

/** The number of YAML nodes above a line of output. */
const outputDepth = 7

export function writeRecording(name: string, content: Results | Example[]): void {
  const document = new Document(content, { aliasDuplicateObjects: false })
  document.commentBefore = header
  visit(document, {
    Collection(_key, node, ancestors) {
      node.flow = ancestors.length >= outputDepth
    },
  })
  mkdirSync(dirname(pathOf(name)), { recursive: true })
  writeFileSync(pathOf(name), document.toString({ lineWidth: 0 }))
}

/** The files in recorded/VERSION: the examples in a release's manual, and its results for each scenario. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Document, parse, visit } from 'yaml'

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

const pathOf = (version: string, name: string) =>
  join(import.meta.dirname, 'recorded', version, `${name}.yaml`)

const parsed = new Map<string, unknown>()

function read<T>(version: string, name: string): T {
  const path = pathOf(version, name)
  if (!existsSync(path))
    throw new Error(`"${name}" is not recorded for ${version}. Run: npm run release:replay -- ${version}`)
  if (!parsed.has(path)) parsed.set(path, parse(readFileSync(path, 'utf8')))
  return parsed.get(path) as T
}

export const readResults = (version: string, scenario: string) => read<Results>(version, scenario)
export const readExamples = (version: string) => read<Example[]>(version, 'manual')

/** The number of YAML nodes above a line of output. */
const outputDepth = 7

export function writeRecording(version: string, name: string, content: Results | Example[]): void {
  const document = new Document(content, { aliasDuplicateObjects: false })
  document.commentBefore = ` Recorded from release ${version} by \`npm run release:replay\`. Do not edit.`
  visit(document, {
    Collection(_key, node, ancestors) {
      node.flow = ancestors.length >= outputDepth
    },
  })
  mkdirSync(dirname(pathOf(version, name)), { recursive: true })
  writeFileSync(pathOf(version, name), document.toString({ lineWidth: 0 }))
}

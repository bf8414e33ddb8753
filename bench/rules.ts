// `npm run bench -- rules`: a source's inputs per second, without rules and with the most rules and 5,000 confirmed wordings, in turn.
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { InputsView } from '@holdfast/api/contract/equipment'
import { type SourceRule, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { initHoldfast, startHoldfast } from './lib/holdfast.ts'
import { describeMachine } from './lib/machine.ts'
import { integer, printMachine, printTable, writeReport } from './lib/report.ts'
import { Workspace } from './lib/workspace.ts'

const wordingCount = 5000
/** Above any rate that a node takes, so the sender always has its window open. */
const offeredPerSecond = 1_000_000
const footer = '\nThis message was sent by the building management system at 12:03:44. Do not reply to it.'
const sizes = { short: '', long: footer.repeat(40) }

const options = parseArgs({
  options: { seconds: { type: 'string', default: '5' }, rounds: { type: 'string', default: '3' } },
}).values

/** A number would not be part of a wording. */
const wordOf = (number: number): string =>
  number.toString(26).replaceAll(/\d/g, (digit) => String.fromCharCode(113 + Number(digit)))

/** Only the last rule matches, so each input is compared with all of them. */
const rules = Array.from({ length: sourceRuleLimits.rules }, (_, index): SourceRule => {
  const isLast = index === sourceRuleLimits.rules - 1
  return { when: { contains: [isLast ? 'checked' : `fault ${wordOf(index)}`] }, do: isLast ? 'post' : 'ring' }
})

using workspace = new Workspace()
const machine = describeMachine(workspace.directory('node'))
printMachine(machine)
await using node = await startHoldfast(initHoldfast(workspace.directory('facility')))

/** @returns a function that measures the stored inputs per second */
async function addSource(name: string, texts: string[], hasRules: boolean): Promise<() => Promise<number>> {
  const { id } = await node.admin.mutate<{ id: string }>('channels.create', { name, kind: 'group' })
  const { token } = await node.admin.mutate<{ token: string }>('tokens.create', {
    name,
    channels: [id],
    can: ['post'],
  })
  for (let start = 0; hasRules && start < texts.length; start += sourceRuleLimits.examples) {
    const confirm = texts
      .slice(start, start + sourceRuleLimits.examples)
      .map((text) => ({ position: rules.length, text }))
    await node.admin.mutate('equipment.setRules', { source: name, rules, confirm })
  }
  const file = join(workspace.directory(name), 'texts.json')
  writeFileSync(file, JSON.stringify(texts))
  const url = `https://127.0.0.1:${node.port}/hooks/${id}/${token}`
  return async () => {
    const script = join(import.meta.dirname, 'driver/webhook-posts.ts')
    const child = spawn(process.execPath, [script, url, String(offeredPerSecond), file], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const output = text(child.stdout)
    await sleep(Number(options.seconds) * 1000)
    child.kill('SIGTERM')
    const perSecond = Number(await output)
    const { inputs } = await node.admin.query<InputsView>('equipment.inputs', { source: name })
    if (inputs.length === 0 || inputs.some(({ rule }) => (rule.origin === 'source') !== hasRules))
      throw new Error(`The inputs of ${name} were not decided as planned.`)
    return perSecond
  }
}

const median = (values: number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0
const rows: { bytes: number; plain: number; withRules: number }[] = []
for (const [size, rest] of Object.entries(sizes)) {
  const texts = Array.from(
    { length: wordingCount },
    (_, index) => `Unit ${wordOf(index)} ${index} checked: 21.5 °C${rest}`,
  )
  const [plain, withRules] = [
    await addSource(`plain-${size}`, texts, false),
    await addSource(`rules-${size}`, texts, true),
  ]
  const rounds: [number, number][] = []
  for (let round = 0; round < Number(options.rounds); round++) rounds.push([await plain(), await withRules()])
  rows.push({
    bytes: Buffer.byteLength(texts.at(-1) ?? ''),
    plain: median(rounds.map(([each]) => each)),
    withRules: median(rounds.map(([, each]) => each)),
  })
}
printTable('Inputs per second that 1 webhook source stores, medians of the rounds', rows, [
  { title: 'bytes', value: ({ bytes }) => integer(bytes) },
  { title: 'without rules', value: ({ plain }) => integer(plain) },
  {
    title: `${rules.length} rules, ${integer(wordingCount)} wordings`,
    value: ({ withRules }) => integer(withRules),
  },
])
writeReport('rules', { machine, rows })

import { msg } from '@holdfast/api/contract/node-text'
import { rulesRefusal } from '@holdfast/api/contract/permissions/programs'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import {
  type SourceRule,
  type SourceSettings,
  sourceRuleLimits,
  type Wording,
} from '@holdfast/api/contract/source-rules'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import type { PersonRecord } from '../directory.ts'
import { isServedAt, sitesOf } from '../edge-scope.ts'
import { coreSupports, supports } from '../feature-gates.ts'
import { postingChannels } from '../program-channels.ts'
import { isGatedRule, sourceOf } from '../sources.ts'
import { storeSource } from '../store-setting.ts'
import { demandProgramManager, programOf } from './tokens.ts'

/** A source's rules can take megabytes, and an audit event is kept for ever and forwarded by syslog. */
const auditLimits = {
  /** Of the added rules, and of the removed ones. */
  rules: 5,
  /** A rule with a longer JSON text is recorded without its condition. */
  ruleLength: 400,
} as const

interface RulesPayload extends Partial<SourceSettings> {
  program: string
  version?: number | undefined
  /** Confirmed in the same commit. */
  wordings?: Wording[] | undefined
}

interface WordingsPayload {
  program: string
  confirm: Wording[]
  /** IDs. A wording that is also in `confirm` is withdrawn. */
  withdraw: string[]
}

/** The API's schema gives the fields of a rule a fixed order. */
const isEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

function managedSource(applying: Applying, id: string, actor: Actor): PersonRecord {
  demandProgramManager(applying, actor)
  const program = programOf(applying, id)
  demand(rulesRefusal(program))
  return program
}

const setRules: Handler<RulesPayload> = (applying, { program: id, version, ...changes }, actor) => {
  const program = managedSource(applying, id, actor)
  const before = sourceOf(applying.directory, program.id)
  if (version !== undefined && version !== before.version)
    refuse('conflict', msg`Someone else changed the rules of this source; reload them and try again.`)
  const { rules = before.rules, presets = before.presets, keysSpanTopics = before.keysSpanTopics } = changes
  // A member of the previous release ignores the other fields.
  const isSupported = coreSupports(applying.directory, 'sourceWordings')
  const gated: typeof changes = isSupported ? changes : {}
  const { isLog = before.isLog, encoding = before.encoding, examples = before.examples } = gated
  if (isSupported) demandUsableRules(applying, program, rules)
  const detail = {
    ...ruleChanges(before.rules, rules),
    ...(!isEqual(before.presets, presets) && { presets, previousPresets: before.presets }),
    ...(before.keysSpanTopics !== keysSpanTopics && { keysSpanTopics }),
    ...(before.isLog !== isLog && { isLog }),
    ...(before.encoding !== encoding && { encoding }),
    ...(!isEqual(before.examples ?? [], examples ?? []) && { exampleCount: examples?.length }),
  }
  if (Object.keys(detail).length > 0) {
    storeSource(applying, program.id, {
      version: before.version + 1,
      rules,
      presets,
      keysSpanTopics,
      isLog,
      encoding,
      examples,
    })
    applying.audit(actor, {
      action: 'token.rules-changed',
      target: program.id,
      detail: { name: program.name, ...detail },
    })
  }
  if (gated.wordings) changeWordings(applying, program, { confirm: gated.wordings, withdraw: [] }, actor)
}

/** Stored rules are not checked again, so that a channel which the source has left does not block other changes. */
function demandUsableRules(
  { directory }: Applying,
  program: PersonRecord,
  rules: readonly SourceRule[],
): void {
  const stored = new Set(sourceOf(directory, program.id).rules.map((rule) => JSON.stringify(rule)))
  const channels = postingChannels(directory, program)
  const hasOutdatedSite = sitesOf(directory).some(
    (edge) =>
      !supports(edge.version ?? '', 'sourceWordings') &&
      channels.some((each) => isServedAt(directory, edge, each)),
  )
  for (const [index, rule] of rules.entries()) {
    if (stored.has(JSON.stringify(rule))) continue
    if (rule.channel !== undefined && channels.every(({ id }) => id !== rule.channel))
      refuse(
        'bad-request',
        msg`The channel of rule ${index + 1} is not one of the channels of ${program.name}.`,
      )
    if (hasOutdatedSite && isGatedRule(rule))
      refuse(
        'conflict',
        msg`Rule ${index + 1} can be saved when the edge nodes that serve ${program.name} have been updated.`,
      )
  }
}

const setWordings: Handler<WordingsPayload> = (applying, { program: id, ...change }, actor) => {
  // A member of the previous release refuses the unknown command with this code.
  if (!coreSupports(applying.directory, 'sourceWordings'))
    refuse('internal', 'Wordings can be confirmed when every node of the cluster has been updated.')
  changeWordings(applying, managedSource(applying, id, actor), change, actor)
}

function changeWordings(
  applying: Applying,
  { id: sourceId, name, status }: PersonRecord,
  { confirm, withdraw }: Omit<WordingsPayload, 'program'>,
  actor: Actor,
): void {
  if (status === 'erased') refuse('not-found', `There is no source ${name}.`)
  const { wordings } = applying.directory
  const unwanted = new Set(withdraw)
  const counts = { confirmed: 0, withdrawn: 0 }
  for (const id of unwanted) {
    if (!wordings.has(sourceId, id)) continue
    applying.run('DELETE FROM wording WHERE sourceId = ? AND id = ?', sourceId, id)
    applying.changed('wording', `${sourceId} ${id}`)
    counts.withdrawn += 1
  }
  for (const { id, rule, text } of confirm) {
    if (wordings.has(sourceId, id) || unwanted.has(id)) continue
    if (wordings.of(sourceId).size >= sourceRuleLimits.wordings)
      refuse(
        'too-many',
        msg`${name} can have at most ${sourceRuleLimits.wordings} confirmed wordings; withdraw some first.`,
      )
    applying.run(
      'INSERT INTO wording (sourceId, id, rule, text, confirmedBy, confirmedAt) VALUES (?, ?, ?, ?, ?, ?)',
      ...[sourceId, id, rule, text, actor.id, applying.at],
    )
    applying.changed('wording', `${sourceId} ${id}`)
    counts.confirmed += 1
  }
  // The texts are left out, because an auditor may not be allowed to read the source's channels.
  if (counts.confirmed + counts.withdrawn > 0)
    applying.audit(actor, { action: 'token.wordings-changed', target: sourceId, detail: { name, ...counts } })
}

/** An edited rule appears as removed and added. */
function ruleChanges(before: readonly SourceRule[], after: readonly SourceRule[]) {
  const [was, is] = [compare(before, after), compare(after, before)]
  return {
    ...(is.own.length > 0 && { addedCount: is.own.length, added: is.own.slice(0, auditLimits.rules) }),
    ...(was.own.length > 0 && { removedCount: was.own.length, removed: was.own.slice(0, auditLimits.rules) }),
    ...(!isEqual(was.shared, is.shared) && { reordered: true }),
  }
}

/** Splits `rules` into those that `others` also has, and its own with their positions. */
function compare(rules: readonly SourceRule[], others: readonly SourceRule[]) {
  const unmatched = others.map((rule) => JSON.stringify(rule))
  const shared: string[] = []
  const own: object[] = []
  for (const [index, rule] of rules.entries()) {
    const json = JSON.stringify(rule)
    const match = unmatched.indexOf(json)
    const isLong = json.length > auditLimits.ruleLength
    if (match >= 0) shared.push(...unmatched.splice(match, 1))
    else own.push({ position: index + 1, ...rule, ...(isLong && { when: '(too long to record)' }) })
  }
  return { shared, own }
}

export const sourceRuleHandlers = {
  'source.setRules': { apply: setRules, by: 'person' },
  'source.setWordings': { apply: setWordings, by: 'person' },
} satisfies Handlers

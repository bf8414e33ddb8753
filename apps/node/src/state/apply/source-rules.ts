import { msg } from '@holdfast/api/contract/node-text'
import { rulesRefusal } from '@holdfast/api/contract/permissions/programs'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import type { SourceRule, SourceSettings } from '@holdfast/api/contract/source-rules'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { storeSetting } from '../store-setting.ts'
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
}

/** The API's schema gives the fields of a rule a fixed order. */
const isEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

const setRules: Handler<RulesPayload> = (applying, { program: id, version, ...changes }, actor) => {
  demandProgramManager(applying, actor)
  const program = programOf(applying, id)
  demand(rulesRefusal(program))
  const { settings } = applying.directory
  const key = `alarms.source.${program.id}` as const
  if (version !== undefined && version !== settings.version(key))
    refuse('conflict', msg`Someone else changed the rules of this source; reload them and try again.`)
  const before = settings.get(key)
  const { rules = before.rules, presets = before.presets, keysSpanTopics = before.keysSpanTopics } = changes
  const after = { ...before, rules, presets, keysSpanTopics }
  if (isEqual(before, after)) return
  storeSetting(applying, key, after)
  applying.audit(actor, {
    action: 'token.rules-changed',
    target: program.id,
    detail: {
      name: program.name,
      ...ruleChanges(before.rules, rules),
      ...(!isEqual(before.presets, presets) && { presets, previousPresets: before.presets }),
      ...(before.keysSpanTopics !== keysSpanTopics && { keysSpanTopics }),
    },
  })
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
} satisfies Handlers

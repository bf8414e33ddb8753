import type { SourceSettings } from '@holdfast/api/contract/source-rules'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { storeSetting } from '../store-setting.ts'
import { demandSource, demandSpeaker, programOf } from './tokens.ts'

interface RulesPayload extends Partial<SourceSettings> {
  program: string
  version?: number | undefined
}

const setRules: Handler<RulesPayload> = (applying, { program: id, version, ...changes }, actor) => {
  demandSpeaker(applying, actor)
  const program = programOf(applying, id)
  demandSource(program)
  const { settings } = applying.directory
  const key = `alarms.source.${program.id}` as const
  if (version !== undefined && version !== settings.version(key))
    refuse('conflict', 'Someone else changed the rules of this source; reload them and try again.')
  const changed = { ...settings.get(key), ...changes }
  storeSetting(applying, key, changed)
  applying.audit(actor, {
    action: 'token.rules-changed',
    target: program.id,
    detail: { name: program.name, ...changed },
  })
}

export const sourceRuleHandlers = {
  'source.setRules': { apply: setRules, by: 'person', feature: 'alarmStates' },
} satisfies Handlers

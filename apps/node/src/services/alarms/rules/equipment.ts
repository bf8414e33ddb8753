import type { Caller } from '@holdfast/api/contract/calls'
import type {
  EquipmentApi,
  InputsView,
  InputView,
  SourceChange,
  SourceQuery,
  SourceRulesView,
} from '@holdfast/api/contract/equipment'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Preset } from '@holdfast/api/contract/source-rules'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { callerActor } from '../../../state/commands.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { demandSourceSupport, sourceOf } from '../../../state/sources.ts'
import { demandDevice } from '../../identity/auth/device-policy.ts'
import { decide, outcomeOf, type Source } from './decide.ts'
import { InputAccess, type InputAccessOptions } from './input-access.ts'
import { InputCollector, type InputCollectorOptions, type ReceivedInput } from './input-call.ts'
import type { InputLog } from './input-log.ts'
import { presets } from './presets/presets.ts'

interface EquipmentOptions extends InputAccessOptions, InputCollectorOptions {
  proposer: Pick<Proposer, 'propose'>
}

/** The rules and the latest inputs of sources. See DESIGN.md. */
export class EquipmentService implements Part, EquipmentApi {
  readonly name = 'equipment'
  readonly api = { equipment: this }
  readonly #o: EquipmentOptions
  readonly #collector: InputCollector

  constructor(options: EquipmentOptions, log: Pick<InputLog, 'of'>) {
    this.#o = options
    this.#collector = new InputCollector(options, log)
  }

  async rules({ source }: SourceQuery): Promise<SourceRulesView> {
    const { directory } = this.#o
    const { id, name, displayName } = this.#program(source)
    const { rules, presets, keysSpanTopics, isLog, encoding, examples, alarmRule, version } = sourceOf(
      directory,
      id,
    )
    const settings = { rules, presets, keysSpanTopics, isLog, encoding, examples }
    return { ...settings, alarmRule, source: { id, name, displayName }, version }
  }

  async setRules({ source, ...change }: SourceChange, caller: Caller): Promise<SourceRulesView> {
    const { id } = this.#program(source)
    demandPresets(change.presets)
    demandSourceSupport(this.#o.directory, change)
    await this.#o.proposer.propose('source.setRules', callerActor(caller), { ...change, program: id })
    return this.rules({ source: id })
  }

  async presets(): Promise<{ presets: Preset[] }> {
    return { presets: [...presets] }
  }

  async inputs({ source }: SourceQuery, caller: Caller): Promise<InputsView> {
    const found = await this.#readableInputs(this.#program(source), caller)
    return { ...found, inputs: found.inputs.map(viewOf) }
  }

  async preview(change: SourceChange, caller: Caller): ReturnType<EquipmentApi['preview']> {
    const program = this.#program(change.source)
    demandPresets(change.presets)
    const found = await this.#readableInputs(program, caller)
    const stored = sourceOf(this.#o.directory, program.id)
    const changed: Source = {
      ...stored,
      rules: change.rules ?? stored.rules,
      presets: change.presets ?? stored.presets,
    }
    const inputs = found.inputs.map((input) => ({
      ...viewOf(input),
      current: outcomeOf(decide(stored, input.report)),
      changed: outcomeOf(decide(changed, input.report)),
    }))
    const examples = (change.examples ?? stored.examples ?? []).map((example) => {
      const report = { ...example, priority: 'normal' as const }
      return {
        ...example,
        current: outcomeOf(decide(stored, report)),
        changed: outcomeOf(decide(changed, report)),
      }
    })
    return { ...found, inputs, examples }
  }

  async #readableInputs(program: PersonRecord, caller: Caller): Promise<InputsView<ReceivedInput>> {
    const { directory } = this.#o
    demandDevice(directory, caller)
    const { inputs: all, missingNodes } = await this.#collector.collect(program)
    // Access is checked after the wait for the other nodes, during which it may have ended.
    const access = new InputAccess(this.#o, program, directory.people.get(caller.personId)?.no ?? 0)
    const inputs = all.filter((input) => access.mayRead(input))
    return { inputs, withheld: all.length - inputs.length, missingNodes }
  }

  #program(reference: string): PersonRecord {
    const program = this.#o.directory.findPerson(reference)
    if (!program?.can || program.status === 'erased')
      throw new HoldfastError('not-found', `There is no equipment or webhook ${reference}.`)
    return program
  }
}

function demandPresets(names: readonly string[] = []): void {
  const unknown = names.find((name) => presets.every((preset) => preset.name !== name))
  if (unknown !== undefined)
    throw new HoldfastError(
      'bad-request',
      `There is no preset ${unknown}. Use ${presets.map(({ name }) => name).join(', ')}.`,
    )
}

function viewOf({ id, at, node, protocol, address, report, outcome }: ReceivedInput): InputView {
  const { text, fields = {}, priority, severity = priority } = report
  const body = text.slice(report.envelopeLength)
  return { id, at, node, protocol, address, text, body, fields, severity, ...outcome }
}

import type { Caller } from '@holdfast/api/contract/calls'
import type {
  EquipmentApi,
  SourceChange,
  SourceQuery,
  SourceRulesView,
} from '@holdfast/api/contract/equipment'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { callerActor } from '../../../state/commands.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { sourceOf } from './decide.ts'
import { presets } from './presets/presets.ts'

interface EquipmentOptions {
  directory: Directory
  proposer: Pick<Proposer, 'propose'>
}

/** The rules of sources. See DESIGN.md. */
export class EquipmentService implements Part, Omit<EquipmentApi, 'inputs' | 'preview'> {
  readonly name = 'equipment'
  readonly api = { equipment: this as unknown as EquipmentApi }
  readonly #o: EquipmentOptions

  constructor(options: EquipmentOptions) {
    this.#o = options
  }

  async rules({ source }: SourceQuery): Promise<SourceRulesView> {
    const { directory } = this.#o
    const { id, name, displayName } = this.#program(source)
    const version = directory.settings.version(`alarms.source.${id}`)
    return { ...sourceOf(directory, id), source: { id, name, displayName }, version }
  }

  async setRules({ source, ...change }: SourceChange, caller: Caller): Promise<SourceRulesView> {
    const { id } = this.#program(source)
    const unknown = change.presets?.find((name) => presets.every((preset) => preset.name !== name))
    if (unknown !== undefined)
      throw new HoldfastError(
        'bad-request',
        `There is no preset ${unknown}. Use ${presets.map(({ name }) => name).join(', ')}.`,
      )
    await this.#o.proposer.propose('source.setRules', callerActor(caller), { ...change, program: id })
    return this.rules({ source: id })
  }

  async presets() {
    return { presets: [...presets] }
  }

  #program(reference: string): PersonRecord {
    const program = this.#o.directory.findPerson(reference)
    if (!program?.can) throw new HoldfastError('not-found', `There is no equipment or webhook ${reference}.`)
    return program
  }
}

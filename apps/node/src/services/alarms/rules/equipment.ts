import type { Caller } from '@holdfast/api/contract/calls'
import type {
  EquipmentApi,
  InputsView,
  InputView,
  Outcomes,
  PreviewChange,
  PreviewView,
  ReviewQuery,
  ReviewView,
  SourceChange,
  SourceQuery,
  SourceRulesView,
  WordingChange,
  WordingsView,
} from '@holdfast/api/contract/equipment'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type { Preset, SourceExample, SourceRule, Wording } from '@holdfast/api/contract/source-rules'
import type { Part } from '../../../data/part.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { callerActor } from '../../../state/commands.ts'
import { mayRead } from '../../../state/conversation.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { postingChannels } from '../../../state/program-channels.ts'
import { demandSourceSupport, sourceOf } from '../../../state/sources.ts'
import { demandDevice } from '../../identity/auth/device-policy.ts'
import { decide, outcomeOf, type Source } from './decide.ts'
import { InputAccess, type InputAccessOptions } from './input-access.ts'
import { InputCollector, type InputCollectorOptions, type ReceivedInput } from './input-call.ts'
import type { InputLog } from './input-log.ts'
import type { KnownFaults } from './known-faults.ts'
import { Matcher } from './match.ts'
import { presets } from './presets/presets.ts'
import type { Report } from './report.ts'
import { Review } from './review.ts'
import { newWordingOf, noKnowledge, quietsByWords, ruleIdOf, withConfirmed } from './wordings.ts'

interface EquipmentOptions extends InputAccessOptions, InputCollectorOptions {
  proposer: Pick<Proposer, 'propose'>
}

interface EquipmentIntake {
  inputs: Pick<InputLog, 'of'>
  known: KnownFaults
  reportOfExample: (example: SourceExample) => Report
}

/** The rules, wordings and latest inputs of sources. See DESIGN.md. */
export class EquipmentService implements Part, EquipmentApi {
  readonly name = 'equipment'
  readonly api = { equipment: this }
  readonly #o: EquipmentOptions
  readonly #collector: InputCollector
  readonly #known: KnownFaults
  readonly #reportOfExample: EquipmentIntake['reportOfExample']

  constructor(options: EquipmentOptions, intake: EquipmentIntake) {
    this.#o = options
    this.#collector = new InputCollector(options, intake.inputs)
    this.#known = intake.known
    this.#reportOfExample = intake.reportOfExample
  }

  async rules({ source }: SourceQuery): Promise<SourceRulesView> {
    const program = this.#program(source)
    const { rules, presets, keysSpanTopics, isLog, encoding, examples, alarmRule, version } = sourceOf(
      this.#o.directory,
      program.id,
    )
    const settings = { rules, presets, keysSpanTopics, isLog, encoding, examples }
    return { ...settings, alarmRule, source: nameOf(program), version }
  }

  async setRules({ source, confirm, ...change }: SourceChange, caller: Caller): Promise<SourceRulesView> {
    const { directory, proposer } = this.#o
    const { id } = this.#program(source)
    demandPresets(change.presets)
    const wordings = confirm && wordingsOf(confirm, change.rules ?? sourceOf(directory, id).rules)
    demandSourceSupport(directory, { ...change, wordings })
    await proposer.propose('source.setRules', callerActor(caller), { ...change, wordings, program: id })
    return this.rules({ source: id })
  }

  async presets(): Promise<{ presets: Preset[] }> {
    return { presets: [...presets] }
  }

  async inputs({ source }: SourceQuery, caller: Caller): Promise<InputsView> {
    const found = await this.#readableInputs(this.#program(source), caller)
    return { ...found, inputs: found.inputs.map(viewOf) }
  }

  async preview({ source, confirm = [], ...change }: PreviewChange, caller: Caller): Promise<PreviewView> {
    const program = this.#program(source)
    demandPresets(change.presets)
    const found = await this.#readableInputs(program, caller)
    const stored = sourceOf(this.#o.directory, program.id)
    const { rules = stored.rules, presets = stored.presets, isLog = stored.isLog } = change
    const { alarmRule = stored.alarmRule } = change
    const changed: Source = { ...stored, rules, presets, isLog, alarmRule }
    const known = this.#known.of(program)
    const knownAfter = withConfirmed(known, wordingsOf(confirm, rules))
    const outcomesOf = (report: Report): Outcomes => ({
      current: outcomeOf(decide(stored, report, known)),
      changed: outcomeOf(decide(changed, report, knownAfter)),
    })
    return {
      ...found,
      inputs: found.inputs.map((input) => ({ ...viewOf(input), ...outcomesOf(input.report) })),
      examples: (change.examples ?? stored.examples ?? []).map((example) => ({
        ...example,
        ...outcomesOf(this.#reportOfExample(example)),
      })),
    }
  }

  async wordings({ source }: SourceQuery): Promise<WordingsView> {
    const { directory } = this.#o
    const { id } = this.#program(source)
    const rules = sourceOf(directory, id).rules.map((rule) => ({ ...rule, id: ruleIdOf(rule) }))
    const wordings = [...directory.wordings.of(id).values()]
      .map(({ id, rule, text }) => ({
        id,
        rule,
        text: text ?? '',
        position: rules.findIndex((each) => each.id === rule) + 1 || null,
      }))
      .sort((a, b) => (a.position ?? Infinity) - (b.position ?? Infinity) || a.text.localeCompare(b.text))
    return { wordings, rules }
  }

  async setWordings(
    { source, confirm, withdraw }: WordingChange,
    caller: Caller,
  ): ReturnType<EquipmentApi['setWordings']> {
    const { directory, proposer } = this.#o
    const { id: program } = this.#program(source)
    const ruleIds = new Set(sourceOf(directory, program).rules.map(ruleIdOf))
    if (confirm.some(({ rule }) => !ruleIds.has(rule)))
      throw new HoldfastError('conflict', msg`The rule for this wording has been changed or removed.`)
    demandSourceSupport(directory, { wordings: confirm })
    const has = (id: string) => directory.wordings.has(program, id)
    const counts = {
      confirmed: new Set(confirm.map(({ id }) => id).filter((id) => !has(id) && !withdraw.includes(id))).size,
      withdrawn: new Set(withdraw.filter(has)).size,
    }
    await proposer.propose('source.setWordings', callerActor(caller), { program, confirm, withdraw })
    return counts
  }

  async review({ source }: ReviewQuery, caller: Caller): Promise<ReviewView> {
    const { directory } = this.#o
    demandDevice(directory, caller)
    const programs = (source === undefined ? directory.programs() : [this.#program(source)]).filter(
      ({ id, status }) => status !== 'erased' && sourceOf(directory, id).rules.some(quietsByWords),
    )
    const readerNo = directory.people.get(caller.personId)?.no ?? 0
    const isReadable = (program: PersonRecord) =>
      postingChannels(directory, program).every((channel) => mayRead(channel, readerNo))
    const found = await Promise.all(
      programs
        .filter(isReadable)
        .map(async (program) => ({ program, review: await this.#review(program, caller, readerNo) })),
    )
    return {
      // Access may have ended during the search.
      sources: found
        .filter(({ program }) => isReadable(program))
        .map(({ program, review }) => ({ source: nameOf(program), wordings: review.wordings }))
        .filter(({ wordings }) => wordings.length > 0),
      withheld: programs.filter((program) => !isReadable(program)).map(nameOf),
    }
  }

  async #review(program: PersonRecord, caller: Caller, readerNo: number): Promise<Review> {
    const { directory } = this.#o
    const [source, known] = [sourceOf(directory, program.id), this.#known.of(program)]
    const review = new Review({ ...this.#o, reportOf: this.#known.reportOf }, source.rules, known)
    for (const channel of postingChannels(directory, program))
      await review.addChannel(program, channel, readerNo)
    for (const { report, outcome, at } of (await this.#readableInputs(program, caller)).inputs) {
      // A long text is logged only in part, and its first outcome has the whole wording.
      const wording = outcome.newWording ?? decide(source, report, known).newWording
      if (wording) review.addInput(wording, report, at)
    }
    return review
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
      throw new HoldfastError('not-found', `There is no source ${reference}.`)
    return program
  }
}

const nameOf = ({ id, name, displayName }: PersonRecord): SourceRulesView['source'] => ({
  id,
  name,
  displayName,
})

/** Only a rule that quiets by words has wordings, and only for a text with more than its words. @throws HoldfastError `bad-request` */
function wordingsOf(examples: NonNullable<SourceChange['confirm']>, rules: readonly SourceRule[]): Wording[] {
  return examples.flatMap(({ position, text }) => {
    const [rule, matcher] = [rules[position - 1], new Matcher({ text, priority: 'urgent' })]
    if (rule === undefined) throw new HoldfastError('bad-request', msg`The source has no rule ${position}.`)
    return quietsByWords(rule) ? (newWordingOf(rule, matcher, noKnowledge, undefined) ?? []) : []
  })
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
  const { text, fields = {}, fileNames, priority, severity = priority } = report
  const body = text.slice(report.envelopeLength)
  return { id, at, node, protocol, address, text, body, fileNames, fields, severity, ...outcome }
}

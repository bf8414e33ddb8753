/** The texts of the alarms, and the answers that the simulated people give to them. */
import type { Random } from './random.ts'

export interface Text {
  text: string
  marker: string
}

export interface Behaviour {
  /** These people do not answer. */
  ignoredBy?: readonly string[]
  /** This person answers "I need help". */
  needsHelp?: string
}

export const buttonLabels = { acknowledge: 'Acknowledge', safe: 'I am safe', help: 'I need help' }

/** `$` stands for the marker. */
const templates = [
  '$ Filter change due',
  '$ Ammonia leak in compressor room',
  '$ Boiler 2 in the east hall reports a feed water pressure below the lower limit for more than 5 minutes, sensor PT-2041, value 1.2 bar, limit 3.0 bar. The standby pump did not start, and the drum level is falling by 4 cm per minute. Close valve V-17 and do NOT restart the burner.',
  '$ Ammonia leak at the cold store on berth 3. Close all doors and vents, then go up to assembly point 12 at the north gate. Do NOT use assembly point 1.',
  '- 18 °C in freezer $',
  '+ 4 °C in freezer $',
  '>5 mg is too much for bed $',
  '>= 25 knots at berth $: stop boarding',
  '$ Dose 2*3*4 ml, tank_3_level <10 % & falling',
  '$ Kühlraum 2: Tür öffnen, NICHT betreten',
  '$ تسرب غاز في الرصيف 4',
  '$ 第3倉庫で火災、北門へ避難',
]

export const markersIn = (text: string): string[] => text.match(/F\d{6}/g) ?? []

export class Script {
  readonly #behaviours = new Map<string, Behaviour>()

  newText(random: Random, behaviour: Behaviour = {}): Text {
    const marker = `F${String(this.#behaviours.size + 1).padStart(6, '0')}`
    this.#behaviours.set(marker, behaviour)
    return { marker, text: random.pick(templates).replace('$', marker) }
  }

  /** Chooses among the displayed buttons, by the displayed text alone. */
  choose(person: string, text: string, labels: readonly string[]) {
    const behaviours = markersIn(text).map((marker) => this.#behaviours.get(marker) ?? {})
    if (behaviours.some(({ ignoredBy }) => ignoredBy?.includes(person))) return undefined
    const answer = behaviours.some(({ needsHelp }) => needsHelp === person) ? 'help' : 'safe'
    if (labels.includes(buttonLabels[answer])) return { label: buttonLabels[answer], answer } as const
    // A group's button is "Acknowledge these 3".
    const label = labels.find((each) => each.startsWith(buttonLabels.acknowledge))
    return label === undefined ? undefined : { label, answer: undefined }
  }
}

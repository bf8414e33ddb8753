/** The latest conversations, which a visitor sees first: images, a direct message and mentions for the owner. */
import { Readable } from 'node:stream'
import { newId } from '../../platform/random.ts'
import type { Files } from '../../services/files/files.ts'
import { trialChannel, trialSource, weatherChannel } from '../equipment.ts'
import { guide, ownerName, triggerEmoji } from '../facility.ts'
import type { Canvas } from '../images/canvas.ts'
import { berthPlan, tideChart } from '../images/charts.ts'
import { containerDoors, containerSide } from '../images/container.ts'
import { harbour } from '../images/harbour.ts'
import type { History, Step } from './history.ts'

const minuteMs = 60_000
/** The scenes lie within this time before the start. */
export const scenesMs = 45 * minuteMs

interface SceneLine {
  minutesAgo: number
  from: string
  text: string
  /** By file name. */
  images?: Record<string, () => Canvas>
  /** The people who react, by emoji. */
  reactions?: Record<string, string[]>
  isMarkdown?: true
}

/** A channel's name, or the person who writes to the owner. */
type Scene = { lines: SceneLine[] } & ({ channel: string } | { direct: string })

/** The live conversations leave these channels alone at first, so that their images stay in view. */
export const imageChannels: readonly string[] = ['traffic', 'cranes-and-yard', 'berth-planning']

const welcome = [
  `Welcome, @${ownerName}. You are the duty manager, so this channel’s alarms ring you first.`,
  '',
  `1. **Trigger:** select ${triggerEmoji} below this message, or write "alarm". ${trialSource.displayName} then reports a fault.`,
  '2. **Take:** select **Acknowledge** in the banner.',
  '3. **Trace:** select **Timeline** on the alarm to see its rule and who was rung.',
].join('\n')

function scenes(now: number): Scene[] {
  const inMinutes = (minutes: number): string =>
    new Date(Math.round((now + minutes * minuteMs) / (5 * minuteMs)) * 5 * minuteMs)
      .toTimeString()
      .slice(0, 5)
  return [
    {
      channel: weatherChannel,
      lines: [
        {
          minutesAgo: 41,
          from: 'oksana',
          text: 'Tide for the next 24 hours. Deep draughts need at least 2.0 m.',
          images: { 'tide-chart.png': () => tideChart(now) },
        },
      ],
    },
    {
      channel: 'berth-planning',
      lines: [
        {
          minutesAgo: 36,
          from: 'lucia',
          text: 'Here is the new berth plan. Aurelia Star moves to berth 2, and berth 4 stays closed.',
          images: { 'berth-plan.png': () => berthPlan(now) },
          reactions: { '👍': ['priya', 'sigrid'] },
        },
        { minutesAgo: 33, from: 'claire', text: 'Thank you. The agents have it now.' },
      ],
    },
    {
      channel: 'cranes-and-yard',
      lines: [
        {
          minutesAgo: 24,
          from: 'joseph',
          text: 'KVKU 482913-6 came off Baltic Heron with a dented side. The seal is intact.',
          images: { 'container-side.png': containerSide, 'container-doors.png': containerDoors },
          reactions: { '👀': ['ivan', 'lucia'] },
        },
        { minutesAgo: 22, from: 'lucia', text: 'Please put it in row 9. The surveyor comes tomorrow.' },
        { minutesAgo: 17, from: 'joseph', text: 'It is in row 9, on the ground.' },
      ],
    },
    {
      channel: 'traffic',
      lines: [
        { minutesAgo: 31, from: 'sigrid', text: 'Aurelia Star is abeam the fairway buoy, draught 9.4 m.' },
        { minutesAgo: 28, from: 'haakon', text: 'I am on board. We need two tugs at the breakwater.' },
        { minutesAgo: 26, from: 'bjorn', text: 'Bjarka and Ternen are on station.' },
        {
          minutesAgo: 9,
          from: 'haakon',
          text: 'Aurelia Star is all fast at berth 2. Here are the berth plan and the tide for her departure.',
          images: {
            'aurelia-star.png': harbour,
            'berth-plan.png': () => berthPlan(now),
            'tide-chart.png': () => tideChart(now),
          },
          reactions: { '👍': ['sigrid', 'bjorn', 'lucia'], '⚓': ['marek', 'jonas'] },
        },
        {
          minutesAgo: 6,
          from: 'sigrid',
          text: `@${ownerName} the cranes start at ${inMinutes(20)}. The fairway is open again.`,
        },
      ],
    },
    {
      direct: 'sigrid',
      lines: [
        { minutesAgo: 4, from: 'sigrid', text: `Can you join the watch handover at ${inMinutes(90)}?` },
      ],
    },
    {
      channel: trialChannel,
      lines: [
        {
          minutesAgo: 1,
          from: guide.name,
          text: welcome,
          isMarkdown: true,
          reactions: { [triggerEmoji]: [guide.name] },
        },
      ],
    },
  ]
}

export function sceneSteps(now: number, files: Files): Step[] {
  const messages = scenes(now).flatMap((scene) =>
    scene.lines.map((line) => ({
      at: now - line.minutesAgo * minuteMs,
      apply: async (history: History) => {
        const channelId =
          'channel' in scene
            ? history.channel(scene.channel).id
            : await history.direct(scene.direct, ownerName)
        await post(history, files, channelId, line)
      },
    })),
  )
  // As a favourite, the channel stays at the top of the list.
  const favour: Step['apply'] = (history) =>
    history.perform(history.channel(trialChannel).id, ownerName, {
      name: 'prefer',
      data: { favourite: true },
    })
  return [{ at: now - scenesMs, apply: favour }, ...messages]
}

async function post(history: History, files: Files, channelId: string, line: SceneLine): Promise<void> {
  const { from, text, images = {}, reactions = {}, isMarkdown } = line
  const { id: personId, displayName, role } = history.person(from)
  const { remote = '' } = history.actor(from)
  const caller = { sessionId: newId('s'), personId, name: from, displayName, role, deviceId: null, remote }
  const ids: string[] = []
  for (const [name, draw] of Object.entries(images)) {
    const png = draw().toPng()
    const wanted = { name, type: 'image/png', size: png.length }
    ids.push((await files.uploads.begin(wanted, caller, Readable.from([png]))).id)
  }
  const target = await history.perform(channelId, from, {
    body: text,
    ...(ids.length > 0 && { files: ids }),
    ...(isMarkdown && { data: { format: 'markdown' } }),
  })
  for (const [emoji, names] of Object.entries(reactions))
    for (const name of names)
      await history.perform(channelId, name, { name: 'react', target, data: { emoji } })
}

/** Slack's incoming webhook format, which Mattermost shares: `text`, `attachments` and `blocks`, as plain text. */
import { fieldsOfLines } from '../../services/alarms/rules/report.ts'
import {
  type Fields,
  fieldsIn,
  highest,
  isFields,
  joined,
  labelled,
  labelPriority,
  listIn,
  type Notification,
  priorityOf,
  textIn,
} from './notification.ts'

/** `text` and `channel` are not among them: Holdfast's own format has both, and `loneText` decides about its text. */
export const slackFields = [
  ...['attachments', 'blocks', 'username', 'icon_url', 'icon_emoji'],
  ...['mrkdwn', 'link_names', 'unfurl_links', 'unfurl_media'],
]

export const hasSlackFields = (body: Fields): boolean => slackFields.some((name) => name in body)

const broadcast = /<!(channel|here|everyone)(?:\|[^<>]*)?>/g
/** The first line of every TrueNAS alert. Its Slack service sends only `text`, with HTML escapes. */
const trueNasHeading = /^(?:TrueNAS|FreeNAS)[\w ]{0,20} @ \S/

/** A `text` without other Slack fields is resolved only if it shows that it is in Slack's format. */
export const loneText = (text: string): string =>
  text.search(broadcast) >= 0 || trueNasHeading.test(text) ? unescaped(text) : text

/** A space keeps the mention apart from an adjacent word. */
function broadcastText(whole: string, range: string, at: number, text: string): string {
  const gap = (neighbour: string) => (/[\p{L}\p{N}/=-]/u.test(neighbour) ? ' ' : '')
  return `${gap(text.charAt(at - 1))}@${range}${gap(text.charAt(at + whole.length))}`
}

/** @returns null if the body has nothing to show */
export function slackMessage(body: Fields): Notification | null {
  const attachments = listIn(body.attachments).map(fieldsIn)
  const content = joined([blocksText(body.blocks), ...attachments.map(attachmentText)], '\n\n')
  const lead = unescaped(textIn(body.text))
  // Senders repeat the content in `text`, for notifications.
  const shown = new Set(content.split('\n'))
  const isRepeated = lead.split('\n').every((line) => shown.has(line))
  const text = joined([isRepeated ? '' : lead, content])
  // The default titles of Alertmanager and Grafana state a recovery. A colour does not: some senders use green for everything.
  const isResolved =
    attachments.length > 0 && attachments.every(({ title }) => textIn(title).startsWith('[RESOLVED'))
  const level = isResolved ? 'resolved' : highest(attachments.map(levelOf))
  const { title, color } = attachments[0] ?? {}
  // A linked name becomes a key without its URL.
  const lines = fieldsOfLines(text.replaceAll(/ \(https?:\/\/\S*\)/g, ''))
  const own = { format: 'slack', title: markup(title), color: textIn(color) }
  return text === '' ? null : { text, level, fields: { ...own, ...lines, ...own } }
}

function attachmentText(attachment: Fields): string {
  const part = (name: string) => markup(attachment[name])
  const fields = listIn(attachment.fields).map(fieldsIn)
  const content = joined([
    part('title'),
    part('text'),
    ...fields.map(({ title, value }) => labelled(markup(title), markup(value))),
    blocksText(attachment.blocks),
  ])
  return joined([
    part('pretext'),
    part('author_name'),
    content || part('fallback'),
    textIn(attachment.title_link),
    textIn(attachment.image_url),
    part('footer'),
  ])
}

const blocksText = (blocks: unknown): string =>
  joined(listIn(blocks).map((block) => elementText(block).trim()))

/** A Block Kit block, element or text object. An unknown type shows its `text` and its children. */
function elementText(element: unknown): string {
  if (!isFields(element)) return markup(element)
  const children = (list: unknown) => listIn(list).map(elementText)
  switch (element.type) {
    case 'text':
    case 'raw_text':
      return typeof element.text === 'string' ? element.text : ''
    case 'plain_text':
      return unescaped(textIn(element.text))
    case 'link':
    case 'button':
      return linkText(elementText(element.text), textIn(element.url))
    case 'image':
      return linkText(elementText(element.title) || textIn(element.alt_text), textIn(element.image_url))
    case 'emoji':
      return `:${textIn(element.name)}:`
    case 'user':
    case 'broadcast':
      return `@${textIn(element.user_id ?? element.range)}`
    case 'rich_text_section':
    case 'rich_text_quote':
    case 'rich_text_preformatted':
      return children(element.elements).join('')
    case 'rich_text_list': {
      // A hyphen before a number would read as its sign.
      const first = (Number(textIn(element.offset)) || 0) + 1
      const marker = (index: number) => (element.style === 'ordered' ? `${first + index}.` : '•')
      return joined(children(element.elements).map((item, index) => `${marker(index)} ${item}`))
    }
    case 'context':
      // Its images are icons.
      return joined(children(listIn(element.elements).filter((each) => fieldsIn(each).type !== 'image')), ' ')
    case 'table':
      return joined(listIn(element.rows).map((row) => children(row).join(' | ')))
    default:
      return joined([
        elementText(element.text),
        ...children(element.fields),
        ...children(element.elements),
        elementText(element.accessory),
      ])
  }
}

const linkText = (label: string, url: string): string =>
  label === '' || url === '' || label === url ? label || url : `${label} (${url})`

/** Also removes the asterisks of bold text. Underscores and tildes stay, because host and metric names contain them. */
const markup = (value: unknown): string =>
  unescaped(
    textIn(value).replace(/(?<=^|\s)(\*\*?)(?=[\p{L}\p{N}<[])([^*\n]*[^*\s])\1(?=$|[\s:.,!?])/gu, '$2'),
  )

const entities: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'", '#x27': "'" }

/** Resolves `<url|label>`, mentions and HTML escapes. Other text in angle brackets stays. */
function unescaped(text: string): string {
  return text
    .replace(broadcast, broadcastText)
    .replace(/<((?:https?:\/\/|mailto:|[!@#]\w)[^<>]*)>/g, (_, inner: string) => {
      const [target = '', ...rest] = inner.split('|')
      const label = rest.join('|')
      if (target.startsWith('!')) return label || `@${target.slice(1)}`
      if (/^[@#]/.test(target)) return label === '' ? target : `${target[0]}${label}`
      return linkText(label, target)
    })
    .replace(/&(amp|lt|gt|quot|#39|#x27);/g, (whole, name: string) => entities[name] ?? whole)
}

function levelOf(attachment: Fields): Notification['level'] {
  const title = textIn(attachment.title)
  const colour = colourLevel(textIn(attachment.color).toLowerCase())
  if (title.startsWith('[FIRING'))
    return firingLevel(title, textIn(attachment.text)) ?? fieldLevel(attachment) ?? 'high'
  if (title.startsWith('[RESOLVED')) return undefined
  return fieldLevel(attachment) ?? colour
}

const fieldLevel = ({ fields }: Fields): Notification['level'] =>
  highest(
    listIn(fields)
      .map(fieldsIn)
      .map(({ title, value }) => labelPriority({ [textIn(title)]: value })),
  )

/** Grafana's default text lists the labels. Alertmanager's default title has only the values of the common labels. */
function firingLevel(title: string, text: string): Notification['level'] {
  const [firing = ''] = text.split('**Resolved**', 1)
  const listed = [...firing.matchAll(/^ - severity = (\w+)$/gm)].map(([, severity]) => priorityOf(severity))
  const words = title.split(/[\s()]+/).filter((word) => ['critical', 'warning', 'info'].includes(word))
  return highest(listed) ?? highest(words.map(priorityOf))
}

/** Monitors use red for a failure, in shades of their own. */
function colourLevel(colour: string): Notification['level'] {
  if (['danger', 'warning', 'red'].includes(colour)) return 'high'
  const [, hex] = /^#?([\da-f]{6}|[\da-f]{3})$/.exec(colour) ?? []
  if (hex === undefined) return undefined
  const [red = 0, green = 0, blue = 0] = Buffer.from(
    hex.length === 3 ? hex.replace(/./g, '$&$&') : hex,
    'hex',
  )
  return red >= 128 && red > 1.6 * Math.max(green, blue) ? 'high' : undefined
}

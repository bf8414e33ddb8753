/** Finds labels in the manual that the UI does not have. */
import { pages } from './pages.ts'

/** Bold texts that are not in the UI's catalogue. */
const otherTexts = new Set([
  // The appliance's console
  ...['Check and recover', 'Check this machine', 'Show recent logs', 'Factory reset', 'Date and time'],
  'Rejoin or restore',
  // Names that are the same in every language
  ...['Holdfast alarms', 'Holdfast alerts', 'DUID', 'JSON stream', 'Proxmox'],
  // Other products
  ...['Add to Home screen', 'Add to Home Screen', 'Log On To', 'Execute HTTP Action', 'Import Appliance'],
  ...['Adapter 1', 'Bridged Adapter', 'Deploy OVF Template', 'Trusted Platform Module', 'Network Adapter'],
  ...['Bridged', 'External', 'Microsoft UEFI Certificate Authority', 'Use Host I/O Cache'],
  ...['Connection protocol', 'WebSockets'],
  // Emphasis
  ...['Total', 'Loss of quorum', 'Import from Rocket.Chat is untested', 'Bridges, sensors, imports'],
])

/** The changelog names the labels of earlier versions, the command reference describes no page of the UI, and a browser test follows the guides. */
const uncheckedPages = /^(changelog\.md$|reference\/command-line\.md$|guides\/)/

/** Other bold text is emphasis: it is in lower case, starts with an article, ends with punctuation or has over 6 words. */
const isLabel = (text: string): boolean =>
  /^(?!(?:An?|The) )[A-Z][^`]*[^.,:;`]$/.test(text) &&
  text.split(' > ').every((step) => step.split(' ').length <= 6)

/** The labels of a page, with each step of a path such as "Settings > Retention" by itself. */
function labelsIn(markdown: string): string[] {
  const prose = markdown.replaceAll(/```.*?```/gs, '').replaceAll(/`[^`\n]*`/g, '`')
  return [...prose.matchAll(/\*\*(.+?)\*\*/gs)]
    .map(([, text = '']) => text.replaceAll(/\s+/g, ' '))
    .filter(isLabel)
    .flatMap((text) => text.split(' > '))
}

/** Each label as `page: label`. A label may be a whole message, or its part before or after a value or a punctuation mark. */
export function unknownLabels(messages: string[], manual = pages()): string[] {
  const parts = messages.flatMap((message) => [message, ...message.split(/[{}(“]|<\/?\d+>|[.:](?: |$)/)])
  const known = new Set([...otherTexts, ...parts.map((part) => part.trim())])
  return [...manual]
    .filter(([page]) => !uncheckedPages.test(page))
    .flatMap(([page, markdown]) =>
      [...new Set(labelsIn(markdown))]
        .filter((label) => !known.has(label) && !known.has(label.replace(/ ?…$/, '')))
        .map((label) => `${page}: ${label}`),
    )
}

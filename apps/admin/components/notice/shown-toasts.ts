export interface Toast {
  id: number
  variant: 'success' | 'danger' | 'info' | 'warning'
  title: string
  text?: string
  isChunkError?: boolean
}

/** More than this cover the page. */
const maxToasts = 4

/** What is shown once a notice has come. Good news makes room first: a failure has to be read. The same again takes the place of the first. */
export function withToast(shown: readonly Toast[], added: Toast): Toast[] {
  const others = shown.filter((each) => each.title !== added.title || each.text !== added.text)
  if (others.length < maxToasts) return [...others, added]
  const leaves = others.find(({ variant }) => variant !== 'danger') ?? others[0]
  return [...others.filter((each) => each !== leaves), added]
}

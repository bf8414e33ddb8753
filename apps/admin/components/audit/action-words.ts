export interface ActionWords {
  title: string
  meaning: string
}

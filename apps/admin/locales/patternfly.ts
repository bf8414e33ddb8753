/**
 * A Turbopack loader that makes PatternFly's built-in labels translatable. Some of them, such as a dialog's close button,
 * have no property, and the others would need one at every use.
 */

/** A label, or an expression in PatternFly's code with the labels that it produces. */
type Label = string | { expression: string; texts: string[] }

const alertTexts = ['Success', 'Danger', 'Warning', 'Info', 'Custom'].map((each) => `${each} alert:`)
/** The source text of a template literal that starts with a value. */
const template = (value: string, rest: string) => `\`$\{${value}}${rest}\``

export const patternflyLabels: Record<string, Label[]> = {
  'react-core/Alert/Alert': [
    {
      expression: template('capitalize(variant)', ' alert:'),
      texts: alertTexts,
    },
  ],
  'react-core/ClipboardCopy/ClipboardCopy': ['Copy to clipboard', 'Copyable input', 'Show content'],
  'react-core/FileUpload/FileUploadField': [
    'File upload',
    'Drag a file here or browse to upload',
    'Read only filename',
    'Browse...',
    'Clear',
  ],
  'react-core/HelperText/HelperTextItem': [
    {
      expression: template('variant', ' status'),
      texts: ['error', 'warning', 'success', 'indeterminate'].map((each) => `${each} status`),
    },
  ],
  'react-core/Label/LabelGroup': [`$\{remaining} more`, 'Show Less'],
  'react-core/MenuToggle/MenuToggle': ['Menu toggle'],
  'react-core/Modal/ModalBoxCloseButton': ['Close'],
  'react-core/Modal/ModalBoxTitle': [
    { expression: template('capitalize(titleIconVariant)', ' alert:'), texts: alertTexts },
  ],
  'react-core/NotificationDrawer/NotificationDrawerHeader': ['Close', 'Notifications'],
  'react-core/NumberInput/NumberInput': ['Minus', 'Plus'],
  'react-core/Popover/Popover': ['Close'],
  'react-core/SearchInput/SearchInput': ['Reset', 'Search'],
  'react-core/Spinner/Spinner': ['Loading...', 'Contents'],
  'react-core/Tabs/Tabs': ['Scroll back', 'Scroll forward'],
  'react-table/Table/ActionsColumn': ['Kebab toggle'],
}

/** The path of a key of `patternflyLabels` below node_modules. */
export const fileOf = (component: string) =>
  `@patternfly/${component.replace('/', '/dist/esm/components/')}.js`

export const labelledFiles = new RegExp(`(${Object.keys(patternflyLabels).map(fileOf).join('|')})$`)

export const textsOf = (label: Label): string[] => (typeof label === 'string' ? [label] : label.texts)

/** @throws Error when a label is no longer in PatternFly's code */
export function translateLabels(source: string, path: string): string {
  const labels = Object.entries(patternflyLabels).find(([component]) => path.endsWith(fileOf(component)))?.[1]
  let code = source
  for (const label of labels ?? []) {
    const forms = typeof label === 'string' ? [`'${label}'`, `"${label}"`] : [label.expression]
    if (!forms.some((form) => code.includes(form))) throw new Error(`${path} has no label ${forms[0]}.`)
    for (const form of forms)
      code = code.replaceAll(form, () => `(globalThis.holdfastCatalogue?.texts[${form}] ?? ${form})`)
  }
  return code
}

export default function loader(this: { resourcePath: string }, source: string): string {
  return translateLabels(source, this.resourcePath)
}
